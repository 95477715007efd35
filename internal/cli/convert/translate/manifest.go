// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"

	"github.com/spawnery/spawnery-operator/internal/crdschema"
)

// render writes the objects with their fields in the order of the API, and validates what it wrote.
func render(ctx context.Context, objects []metav1.Object) (string, error) {
	documents := make([]string, len(objects))
	for i, object := range objects {
		var err error
		if documents[i], err = toYAML(object); err != nil {
			return "", fmt.Errorf("writing the manifest: %w", err)
		}
		var written unstructured.Unstructured
		if err := utilyaml.Unmarshal([]byte(documents[i]), &written.Object); err != nil {
			return "", fmt.Errorf("reading the manifest back: %w", err)
		}
		if written.GetAPIVersion() == "v1" {
			continue
		}
		if err := crdschema.Admit(ctx, written.Object); err != nil {
			return "", fmt.Errorf("the input produces an invalid %s %s; correct the input setting that causes this error: %w", written.GetKind(), written.GetName(), err)
		}
	}
	return strings.Join(documents, "---\n"), nil
}

func toYAML(object any) (string, error) {
	encoded, err := json.Marshal(object)
	if err != nil {
		return "", err
	}
	decoder := json.NewDecoder(bytes.NewReader(encoded))
	decoder.UseNumber()
	root, err := nextNode(decoder)
	if err != nil {
		return "", err
	}
	// TypeMeta has kind before apiVersion.
	root.Content = slices.Concat(root.Content[2:4], root.Content[:2], root.Content[4:])
	if last := len(root.Content) - 2; root.Content[last].Value == "status" {
		root.Content = root.Content[:last]
	}
	var text strings.Builder
	encoder := yamlv3.NewEncoder(&text)
	encoder.SetIndent(2)
	encoder.CompactSeqIndent()
	err = encoder.Encode(root)
	// The encoder prints the characters that change the direction of text. They are all in double quotes.
	return direction.ReplaceAllStringFunc(text.String(), func(mark string) string { return strings.Trim(strconv.QuoteToASCII(mark), `"`) }), err
}

var direction = regexp.MustCompile(`[\x{061C}\x{200E}\x{200F}\x{202A}-\x{202E}\x{2066}-\x{2069}]`)

// nextNode reads one JSON value. Unlike a map, a node keeps the order of the fields.
func nextNode(decoder *json.Decoder) (*yamlv3.Node, error) {
	token, err := decoder.Token()
	if err != nil {
		return nil, err
	}
	switch token := token.(type) {
	case string:
		return &yamlv3.Node{Kind: yamlv3.ScalarNode, Tag: "!!str", Value: token, Style: styleOf(token)}, nil
	case nil:
		return &yamlv3.Node{Kind: yamlv3.ScalarNode, Value: "null"}, nil
	case json.Delim:
		return nextCollection(decoder, token)
	}
	return &yamlv3.Node{Kind: yamlv3.ScalarNode, Value: fmt.Sprint(token)}, nil
}

func nextCollection(decoder *json.Decoder, opening json.Delim) (*yamlv3.Node, error) {
	node := &yamlv3.Node{Kind: yamlv3.MappingNode}
	if opening == '[' {
		node.Kind = yamlv3.SequenceNode
	}
	for decoder.More() {
		child, err := nextNode(decoder)
		if err != nil {
			return nil, err
		}
		if opening == '[' && child.Kind == yamlv3.MappingNode && fitsLine(child) {
			child.Style = yamlv3.FlowStyle
		}
		node.Content = append(node.Content, child)
	}
	if opening == '[' && fitsLine(node) {
		node.Style = yamlv3.FlowStyle
	}
	_, err := decoder.Token()
	return node, err
}

// fitsLine reports whether a collection has only a few short scalars.
func fitsLine(node *yamlv3.Node) bool {
	length := 0
	for _, child := range node.Content {
		length += len(child.Value) + 2
	}
	return length < 90 && !slices.ContainsFunc(node.Content, func(child *yamlv3.Node) bool {
		return child.Kind != yamlv3.ScalarNode || child.Style == yamlv3.LiteralStyle
	})
}

var (
	plainText = regexp.MustCompile(`^[A-Za-z0-9/][-A-Za-z0-9_./:@]*$`)
	// plainLines matches lines of visible ASCII, with no space at the start of the text or the end of a line.
	plainLines = regexp.MustCompile(`^[!-~]([ -~]*[!-~])?\n(([ -~]*[!-~])?\n)*[ -~]*[!-~]\n?$`)
)

// styleOf quotes every text that kubectl could read as something else, such as on, 1.20 or 1e3.
func styleOf(text string) yamlv3.Style {
	var read any
	switch {
	case plainText.MatchString(text) && utilyaml.Unmarshal([]byte(text), &read) == nil && read == text:
		return 0
	case plainLines.MatchString(text):
		return yamlv3.LiteralStyle
	}
	return yamlv3.DoubleQuotedStyle
}
