// SPDX-License-Identifier: Apache-2.0

package setup

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
)

// Place is a variable of a service of Compose. Without a Variable, it is the service's command.
type Place struct{ Service, Variable string }

// origins records which values of a project come from outside its Compose files: from .env, an env_file or
// the shell. It follows compose-spec/compose-go v2.14.0, which interpolates every string of every file.
type origins struct {
	// texts holds the strings of the files after interpolation. The value is true if a variable went into one.
	texts map[string]bool
	// values are those of the variables, in lower case.
	values []string
	places map[Place]bool
}

func newOrigins() *origins { return &origins{texts: map[string]bool{}, places: map[Place]bool{}} }

// watch wraps a substitution. Included files have their own mapping, but share the substitution.
func (o *origins) watch(substitute func(string, template.Mapping) (string, error)) func(string, template.Mapping) (string, error) {
	return func(text string, mapping template.Mapping) (string, error) {
		before := len(o.values)
		result, err := substitute(text, func(name string) (string, bool) {
			value, set := mapping(name)
			if value != "" {
				o.values = append(o.values, strings.ToLower(value))
			}
			return value, set
		})
		o.texts[result] = o.texts[result] || len(o.values) > before
		return result, err
	}
}

// add takes a service as it was loaded, its variables after the merge with its env_file, and those of .env and the shell.
func (o *origins) add(service types.ServiceConfig, merged types.MappingWithEquals, outside types.Mapping) {
	for name, value := range merged.ToMapping() {
		// The loader has already filled in the entries that are only a name, in a list or in a mapping.
		_, isOnlyName := o.texts[name]
		isOnlyName = isOnlyName || outside[name] == value
		o.places[Place{service.Name, name}] = service.Environment[name] == nil || isOnlyName || o.texts[value] || o.texts[name+"="+value]
	}
	o.places[Place{Service: service.Name}] = o.wentInto(service.Entrypoint) || o.wentInto(service.Command)
}

// wentInto reports whether a variable went into a command, which may be written as a list or as one line.
func (o *origins) wentInto(command types.ShellCommand) bool {
	if len(command) == 0 {
		return false
	}
	for text, inserted := range o.texts {
		var words types.ShellCommand
		if inserted && (slices.Contains(command, text) || words.DecodeMapstructure(text) == nil && slices.Equal(words, command)) {
			return true
		}
	}
	return false
}

var (
	// unreadableFile matches the error for the variables of an included project, or for a label_file.
	unreadableFile = regexp.MustCompile(`(?s)failed to read (.*?): (.*)`)
	longWord       = regexp.MustCompile(`[\pL\pN]{3,}`)
)

// redact removes the variables' values from an error of the loader. It compares words, because the
// loader may quote only a part of a value.
func (o *origins) redact(err error) error {
	if match := unreadableFile.FindStringSubmatch(err.Error()); match != nil {
		return malformedEnvFile(match[1], match[2])
	}
	return errors.New(longWord.ReplaceAllStringFunc(err.Error(), func(word string) string {
		if slices.ContainsFunc(o.values, func(value string) bool { return strings.Contains(value, strings.ToLower(word)) }) {
			return "***"
		}
		return word
	}))
}
