// SPDX-License-Identifier: Apache-2.0

package released_test

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/agent/v1alpha1/released"
)

var current = agentv1alpha1.File_api_agent_v1alpha1_channel_proto

func TestChannelIsCompatibleWithTheStoredReleases(t *testing.T) {
	versions, err := released.Versions()
	if err != nil || len(versions) == 0 {
		t.Fatalf("Versions() returned %d versions, error %v", len(versions), err)
	}
	for _, version := range versions {
		channel, err := released.Channel(version)
		if err != nil {
			t.Fatal(err)
		}
		for _, change := range released.Breaks(channel, current) {
			t.Errorf("incompatible with agents and proxies of %s: %s", version, change)
		}
	}
}

func TestStoredDescriptorsRoundTrip(t *testing.T) {
	versions, err := released.Versions()
	if err != nil {
		t.Fatal(err)
	}
	for _, version := range versions {
		channel, err := released.Channel(version)
		if err != nil {
			t.Fatal(err)
		}
		encoded, err := released.Encode(channel)
		if err != nil {
			t.Fatal(err)
		}
		stored, err := os.ReadFile(released.FileName(version))
		if err != nil || string(stored) != string(encoded) {
			t.Errorf("the stored file of %s differs from its encoding (read error: %v)", version, err)
		}
	}
	if _, err := released.Channel("99.0.0"); err == nil {
		t.Error("Channel() of an unreleased version succeeded, want an error")
	}
}

// edited returns a copy of the current channel with the edit applied.
func edited(t *testing.T, edit func(*descriptorpb.FileDescriptorProto)) protoreflect.FileDescriptor {
	t.Helper()
	file := proto.CloneOf(protodesc.ToFileDescriptorProto(current))
	edit(file)
	descriptor, err := protodesc.NewFile(file, protoregistry.GlobalFiles)
	if err != nil {
		t.Fatal(err)
	}
	return descriptor
}

func message(file *descriptorpb.FileDescriptorProto, name string) *descriptorpb.DescriptorProto {
	for _, item := range file.GetMessageType() {
		if item.GetName() == name {
			return item
		}
	}
	return nil
}

func TestBreaksDetectsIncompatibleChanges(t *testing.T) {
	const prefix = "spawnery.agent.v1alpha1."
	detail := func(file *descriptorpb.FileDescriptorProto) *descriptorpb.FieldDescriptorProto {
		return message(file, "ServerReport").GetField()[2]
	}
	withoutDetail := func(file *descriptorpb.FileDescriptorProto) *descriptorpb.DescriptorProto {
		report := message(file, "ServerReport")
		report.Field = append(report.Field[:2:2], report.Field[3:]...)
		return report
	}
	tests := map[string]struct {
		edit func(*descriptorpb.FileDescriptorProto)
		want []string
	}{
		"no change":     {func(*descriptorpb.FileDescriptorProto) {}, nil},
		"renamed field": {func(f *descriptorpb.FileDescriptorProto) { detail(f).Name, detail(f).JsonName = new("words"), nil }, nil},
		"changed field type": {func(f *descriptorpb.FileDescriptorProto) {
			detail(f).Type = descriptorpb.FieldDescriptorProto_TYPE_BYTES.Enum()
		}, []string{prefix + "ServerReport.detail: the kind changed from string to bytes"}},
		"field made repeated": {func(f *descriptorpb.FileDescriptorProto) {
			detail(f).Label = descriptorpb.FieldDescriptorProto_LABEL_REPEATED.Enum()
		}, []string{prefix + "ServerReport.detail: the cardinality changed from optional to repeated"}},
		"removed field": {func(f *descriptorpb.FileDescriptorProto) { withoutDetail(f) }, []string{prefix + "ServerReport.detail: was removed; reserve its number 3"}},
		"removed and reserved field": {func(f *descriptorpb.FileDescriptorProto) {
			report := withoutDetail(f)
			report.ReservedRange = []*descriptorpb.DescriptorProto_ReservedRange{{Start: new(int32(3)), End: new(int32(4))}}
		}, nil},
		"added field": {func(f *descriptorpb.FileDescriptorProto) {
			hello := message(f, "Hello")
			added := proto.CloneOf(hello.GetField()[0])
			added.Name, added.JsonName, added.Number = new("mood"), new("mood"), new(int32(9))
			hello.Field = append(hello.Field, added)
		}, nil},
		"renamed message": {func(f *descriptorpb.FileDescriptorProto) {
			message(f, "ForwardingProblem").Name = new("Trouble")
			message(f, "ProxyReport").GetField()[4].TypeName = new("." + prefix + "Trouble")
		}, nil},
		"message replaced by one with other fields": {func(f *descriptorpb.FileDescriptorProto) {
			message(f, "ProxyReport").GetField()[4].TypeName = new("." + prefix + "GroupName")
		}, []string{prefix + "ForwardingProblem.state: was removed; reserve its number 2"}},
		"removed enum value": {func(f *descriptorpb.FileDescriptorProto) {
			for _, item := range f.GetEnumType() {
				if item.GetName() == "GameState" {
					item.Value = item.Value[:4]
				}
			}
		}, []string{prefix + "GAME_STATE_STOPPING: was removed; reserve its number 4"}},
		"removed method": {func(f *descriptorpb.FileDescriptorProto) {
			f.GetService()[0].Method = f.GetService()[0].Method[:1]
		}, []string{prefix + "Channel.ProxySession: the method was removed"}},
		"method no longer streams": {func(f *descriptorpb.FileDescriptorProto) {
			f.GetService()[0].GetMethod()[0].ServerStreaming = new(false)
		}, []string{prefix + "Channel.ServerSession: server streaming changed from true to false"}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, released.Breaks(current, edited(t, test.edit))); diff != "" {
				t.Errorf("breaks (-want +got):\n%s", diff)
			}
		})
	}
}

func TestBreaksDetectsReleasedReservations(t *testing.T) {
	reserved := edited(t, func(f *descriptorpb.FileDescriptorProto) {
		message(f, "Hello").ReservedRange = []*descriptorpb.DescriptorProto_ReservedRange{{Start: new(int32(8)), End: new(int32(10))}}
	})
	want := []string{"spawnery.agent.v1alpha1.Hello: 8 is no longer reserved", "spawnery.agent.v1alpha1.Hello: 9 is no longer reserved"}
	if diff := cmp.Diff(want, released.Breaks(reserved, current)); diff != "" {
		t.Errorf("breaks (-want +got):\n%s", diff)
	}
}
