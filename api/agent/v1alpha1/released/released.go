// SPDX-License-Identifier: Apache-2.0

// Package released stores the channel's protobuf descriptor for the releases of the previous minor
// version. Tests use it to check that their agents and proxies work with the current manager.
package released

import (
	"bytes"
	"embed"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	// The descriptors import the Timestamp type, so it must be registered.
	_ "google.golang.org/protobuf/types/known/timestamppb"
)

// stored holds one descriptor file per version. These files must never be edited.
//
//go:embed *.json
var stored embed.FS

const suffix = ".json"

// Versions returns the stored versions in lexical order.
func Versions() ([]string, error) {
	entries, err := stored.ReadDir(".")
	if err != nil {
		return nil, fmt.Errorf("listing released channels: %w", err)
	}
	versions := make([]string, 0, len(entries))
	for _, entry := range entries {
		versions = append(versions, strings.TrimSuffix(entry.Name(), suffix))
	}
	slices.Sort(versions)
	return versions, nil
}

// Channel returns the descriptor of channel.proto in the given release.
func Channel(version string) (protoreflect.FileDescriptor, error) {
	content, err := stored.ReadFile(FileName(version))
	if err != nil {
		return nil, fmt.Errorf("reading the channel.proto descriptor of release %s: %w", version, err)
	}
	var file descriptorpb.FileDescriptorProto
	if err := protojson.Unmarshal(content, &file); err != nil {
		return nil, fmt.Errorf("reading the channel.proto descriptor of release %s: %w", version, err)
	}
	return protodesc.NewFile(&file, protoregistry.GlobalFiles)
}

// FileName returns the name of a version's descriptor file in this directory.
func FileName(version string) string {
	return version + suffix
}

// Encode serializes a descriptor in the format of the stored files.
func Encode(file protoreflect.FileDescriptor) ([]byte, error) {
	compact, err := protojson.Marshal(protodesc.ToFileDescriptorProto(file))
	if err != nil {
		return nil, fmt.Errorf("writing a channel: %w", err)
	}
	// The whitespace in protojson output differs between builds, so normalize it.
	var indented bytes.Buffer
	if err := json.Indent(&indented, compact, "", " "); err != nil {
		return nil, fmt.Errorf("writing a channel: %w", err)
	}
	indented.WriteByte('\n')
	return indented.Bytes(), nil
}
