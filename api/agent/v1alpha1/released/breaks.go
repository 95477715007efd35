// SPDX-License-Identifier: Apache-2.0

package released

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// Breaks returns the sorted list of changes between two versions of the channel that a peer can
// notice on the wire. Only the names of services and methods are sent, so everything else is
// matched by number, starting from the methods, and may be renamed.
func Breaks(older, newer protoreflect.FileDescriptor) []string {
	c := comparison{seen: map[[2]protoreflect.FullName]bool{}}
	c.compare(older, "package", older.Package(), newer.Package())
	for i := range older.Services().Len() {
		service := older.Services().Get(i)
		c.service(service, newer.Services().ByName(service.Name()))
	}
	slices.Sort(c.breaks)
	return slices.Compact(c.breaks)
}

type comparison struct {
	breaks []string
	// seen has the pairs of messages that have been compared. A message may contain itself.
	seen map[[2]protoreflect.FullName]bool
}

func (c *comparison) addf(at protoreflect.Descriptor, format string, args ...any) {
	c.breaks = append(c.breaks, string(at.FullName())+": "+fmt.Sprintf(format, args...))
}

func (c *comparison) compare(at protoreflect.Descriptor, property string, before, after any) {
	if before != after {
		c.addf(at, "%s changed from %v to %v", property, before, after)
	}
}

func (c *comparison) service(before, after protoreflect.ServiceDescriptor) {
	if after == nil {
		c.addf(before, "the service was removed")
		return
	}
	for i := range before.Methods().Len() {
		method := before.Methods().Get(i)
		match := after.Methods().ByName(method.Name())
		if match == nil {
			c.addf(method, "the method was removed")
			continue
		}
		c.compare(method, "client streaming", method.IsStreamingClient(), match.IsStreamingClient())
		c.compare(method, "server streaming", method.IsStreamingServer(), match.IsStreamingServer())
		c.message(method.Input(), match.Input())
		c.message(method.Output(), match.Output())
	}
}

func (c *comparison) message(before, after protoreflect.MessageDescriptor) {
	pair := [2]protoreflect.FullName{before.FullName(), after.FullName()}
	if c.seen[pair] {
		return
	}
	c.seen[pair] = true
	for i := range before.Fields().Len() {
		c.field(before.Fields().Get(i), after)
	}
	for i := range before.ReservedRanges().Len() {
		reserved := before.ReservedRanges().Get(i)
		for number := reserved[0]; number < reserved[1]; number++ {
			if !after.ReservedRanges().Has(number) {
				c.addf(before, "%d is no longer reserved", number)
			}
		}
	}
}

func (c *comparison) field(before protoreflect.FieldDescriptor, in protoreflect.MessageDescriptor) {
	after := in.Fields().ByNumber(before.Number())
	if after == nil {
		if !in.ReservedRanges().Has(before.Number()) {
			c.addf(before, "was removed; reserve its number %d", before.Number())
		}
		return
	}
	c.compare(before, "the kind", before.Kind(), after.Kind())
	c.compare(before, "the cardinality", before.Cardinality(), after.Cardinality())
	c.compare(before, "presence", before.HasPresence(), after.HasPresence())
	c.compare(before, "membership in a oneof", isInOneof(before), isInOneof(after))
	switch {
	case before.Message() != nil && after.Message() != nil:
		c.message(before.Message(), after.Message())
	case before.Enum() != nil && after.Enum() != nil:
		c.enum(before.Enum(), after.Enum())
	}
}

func isInOneof(field protoreflect.FieldDescriptor) bool {
	return field.ContainingOneof() != nil && !field.ContainingOneof().IsSynthetic()
}

func (c *comparison) enum(before, after protoreflect.EnumDescriptor) {
	for i := range before.Values().Len() {
		value := before.Values().Get(i)
		if after.Values().ByNumber(value.Number()) == nil && !after.ReservedRanges().Has(value.Number()) {
			c.addf(value, "was removed; reserve its number %d", value.Number())
		}
	}
}
