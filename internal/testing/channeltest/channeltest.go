// SPDX-License-Identifier: Apache-2.0

// Package channeltest simulates the agents and proxies of released Spawnery versions in
// tests. It uses that version's protobuf schema of the channel (the gRPC API of the manager), so it
// does not know messages and fields that were added later.
package channeltest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/spawnery/spawnery-operator/api/agent/v1alpha1/released"
)

// Names of the channel's streaming methods.
const (
	ServerSession = "ServerSession"
	ProxySession  = "ProxySession"
)

// Schema is the channel's schema in one released version.
type Schema struct {
	version string
	service protoreflect.ServiceDescriptor
}

// SchemaFor returns the schema of a released version.
func SchemaFor(version string) (*Schema, error) {
	file, err := released.Channel(version)
	if err != nil {
		return nil, err
	}
	return &Schema{version: version, service: file.Services().ByName("Channel")}, nil
}

// Session is the client side of a gRPC stream of the channel. It uses the schema of a released version.
type Session struct {
	version string
	stream  grpc.ClientStream
	out, in protoreflect.MessageDescriptor
}

// Message is a received message.
type Message struct {
	// Kind is the name of the message's oneof field, such as "welcome". It is empty if this version
	// does not know the field.
	Kind string
	// Text is the message as compact JSON, without the fields that this version does not know.
	Text string
}

// Matches reports whether the message has the kind and contains all substrings.
func (m Message) Matches(kind string, substrings ...string) bool {
	return m.Kind == kind && !slices.ContainsFunc(substrings, func(substring string) bool { return !strings.Contains(m.Text, substring) })
}

// Dial opens a gRPC stream as an agent or proxy of the schema's version. session is ServerSession
// or ProxySession.
func (s *Schema) Dial(ctx context.Context, conn *grpc.ClientConn, session string) (*Session, error) {
	method := s.service.Methods().ByName(protoreflect.Name(session))
	grpcStream, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, "/"+string(s.service.FullName())+"/"+session)
	if err != nil {
		return nil, fmt.Errorf("opening a session of %s: %w", s.version, err)
	}
	return &Session{version: s.version, stream: grpcStream, out: method.Input(), in: method.Output()}, nil
}

// Send sends a message that is given as JSON. It returns an error for a field that this version does
// not know.
func (s *Session) Send(text string) error {
	message := dynamicpb.NewMessage(s.out)
	if err := protojson.Unmarshal([]byte(text), message); err != nil {
		return fmt.Errorf("encoding a message of version %s: %w", s.version, err)
	}
	return s.stream.SendMsg(message)
}

// Receive waits for the next message.
func (s *Session) Receive() (Message, error) {
	message := dynamicpb.NewMessage(s.in)
	if err := s.stream.RecvMsg(message); err != nil {
		return Message{}, err
	}
	formatted, err := protojson.Marshal(message)
	if err != nil {
		return Message{}, fmt.Errorf("formatting a message of version %s: %w", s.version, err)
	}
	var text bytes.Buffer
	if err := json.Compact(&text, formatted); err != nil {
		return Message{}, fmt.Errorf("formatting a message of version %s: %w", s.version, err)
	}
	received := Message{Text: text.String()}
	if field := message.WhichOneof(s.in.Oneofs().Get(0)); field != nil {
		received.Kind = string(field.Name())
	}
	return received, nil
}
