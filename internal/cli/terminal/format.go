// SPDX-License-Identifier: Apache-2.0

package terminal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"
)

// Format is the value of the flag --output. The zero value selects text for people.
type Format string

// The formats for programs.
const (
	JSON Format = "json"
	YAML Format = "yaml"
)

// AddFlag adds --output to a command.
func (f *Format) AddFlag(cmd *cobra.Command) {
	cmd.Flags().VarP(f, "output", "o", "output format: json or yaml; the default is text")
	cobra.CheckErr(cmd.RegisterFlagCompletionFunc("output",
		cobra.FixedCompletions([]string{string(JSON), string(YAML)}, cobra.ShellCompDirectiveNoFileComp)))
}

// String implements pflag.Value.
func (f *Format) String() string { return string(*f) }

// Type implements pflag.Value.
func (*Format) Type() string { return "string" }

// Set implements pflag.Value.
func (f *Format) Set(value string) error {
	if Format(value) != JSON && Format(value) != YAML {
		return errors.New("use json or yaml")
	}
	*f = Format(value)
	return nil
}

// Print writes the value as JSON or YAML, or else the result of text.
func (f *Format) Print(out io.Writer, value any, text func() string) error {
	var content []byte
	var err error
	switch *f {
	case JSON:
		content, err = marshalJSON(value)
	case YAML:
		content, err = marshalYAML(value)
	default:
		content = []byte(text())
	}
	if err != nil {
		return fmt.Errorf("encoding the output: %w", err)
	}
	_, err = out.Write(content)
	return err
}

// marshalJSON also escapes the control characters that JSON allows in a string.
func marshalJSON(value any) ([]byte, error) {
	content, err := json.MarshalIndent(value, "", "  ")
	var escaped bytes.Buffer
	for _, r := range string(content) {
		if r != '\n' && unicode.In(r, unicode.Cc, unicode.Bidi_Control) {
			fmt.Fprintf(&escaped, `\u%04x`, r)
		} else {
			escaped.WriteRune(r)
		}
	}
	return append(escaped.Bytes(), '\n'), err
}

// marshalYAML starts from escaped JSON, because the YAML parser refuses raw control characters.
func marshalYAML(value any) ([]byte, error) {
	content, err := marshalJSON(value)
	if err != nil {
		return nil, err
	}
	return yaml.JSONToYAML(content)
}
