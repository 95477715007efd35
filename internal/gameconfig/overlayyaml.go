// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// overYAML merges mappings; comments and order of what exists stay.
func (o Overlay) overYAML(existing []byte, values Values, rules fileRules) ([]byte, error) {
	over, err := parseYAML(o.Content)
	if err != nil {
		return nil, err
	}
	if err := replaceInYAML(over, values); err != nil {
		return nil, err
	}
	if err := expandYAML(over); err != nil {
		return nil, err
	}
	under, err := readYAML(existing)
	if err != nil {
		return nil, fmt.Errorf("the file that exists: %w", err)
	}
	if len(over.Content) == 0 {
		return existing, nil
	}
	if err := o.reviewYAML(over, under, rules); err != nil {
		return nil, err
	}
	if len(under.Content) == 0 {
		return writeYAML(over)
	}
	if !layYAML(under.Content[0], over.Content[0]) {
		return existing, nil
	}
	return writeYAML(under)
}

// replaceInYAML puts the values into an owner's file, and refuses what cannot be
// merged by keys.
func replaceInYAML(node *yaml.Node, values Values) error {
	for key := range entries(node) {
		if cmp.Or(key.Alias, key).Kind != yaml.ScalarNode {
			return fmt.Errorf("line %d: a key must be one word", key.Line)
		}
	}
	for _, inner := range node.Content {
		if err := replaceInYAML(inner, values); err != nil {
			return err
		}
	}
	if node.Kind == yaml.ScalarNode {
		return replaceScalar(node, values)
	}
	return nil
}

// replaceScalar leaves a value without quotes free to be a number, as it would
// be if its owner had typed it.
func replaceScalar(node *yaml.Node, values Values) error {
	replaced, err := values.replace(node.Value)
	if err != nil {
		return fmt.Errorf("line %d: %w", node.Line, err)
	}
	if replaced == node.Value {
		return nil
	}
	plain := node.Style == 0 && node.ShortTag() == stringTag
	node.Value = replaced
	if plain {
		node.Tag = scalarTag(replaced)
	}
	return nil
}

// scalarTag is what an unquoted value means: a number, a truth, or text.
func scalarTag(value string) string {
	tag := (&yaml.Node{Kind: yaml.ScalarNode, Value: value}).ShortTag()
	if slices.Contains([]string{"!!int", "!!float", "!!bool"}, tag) {
		return tag
	}
	return stringTag
}

// reviewYAML checks the overlay's keys, and gives the operator's keys in it the
// operator's values.
func (o Overlay) reviewYAML(over, under *yaml.Node, rules fileRules) error {
	if root := over.Content[0]; root.Kind != yaml.MappingNode && len(rules.operational) > 0 {
		return fmt.Errorf("it must hold settings of its own, found something else in line %d", root.Line)
	}
	var chosen []choice
	for _, found := range yamlLeaves(over) {
		if rules.isSection(found.key) && isNull(found.node) {
			// A section whose keys are commented out must not remove the operator's.
			replaceValue(found.node, &yaml.Node{Kind: yaml.MappingNode})
		}
		chosen = append(chosen, choice{
			setting: setting{found.key, plainValue(found.node)}, emptySection: found.node.Kind == yaml.MappingNode,
		})
	}
	var existing []string
	for _, found := range yamlLeaves(under) {
		existing = append(existing, found.key)
	}
	if err := rules.review(o, chosen, existing); err != nil {
		return err
	}
	setPresent(over, rules.fixed)
	return nil
}

// plainValue spells the booleans of YAML 1.1 as true and false.
func plainValue(node *yaml.Node) string {
	switch value := strings.ToLower(node.Value); {
	case tagOf(node) != "!!bool":
		return node.Value
	case value == "yes" || value == "on" || value == "true":
		return "true"
	}
	return "false"
}

// yamlLeaf is a value that has no keys of its own.
type yamlLeaf struct {
	// key holds the sections too, joined by dots.
	key  string
	node *yaml.Node
}

func yamlLeaves(document *yaml.Node) []yamlLeaf {
	var found []yamlLeaf
	var visit func(prefix string, mapping *yaml.Node)
	visit = func(prefix string, mapping *yaml.Node) {
		for key, value := range entries(mapping) {
			if value.Kind == yaml.MappingNode && len(value.Content) > 0 {
				visit(prefix+key.Value+".", value)
			} else {
				found = append(found, yamlLeaf{prefix + key.Value, value})
			}
		}
	}
	for _, root := range document.Content {
		visit("", root)
	}
	return found
}

// layYAML reports whether anything of under had to be changed.
func layYAML(under, over *yaml.Node) bool {
	if under.Kind != yaml.MappingNode || over.Kind != yaml.MappingNode {
		if sameYAML(under, over) {
			return false
		}
		replaceValue(under, over)
		return true
	}
	// Bukkit reads the keys 1 and '1' alike and saves them with quotes.
	exact, alike := map[keyID]*yaml.Node{}, map[string]*yaml.Node{}
	for key, value := range entries(under) {
		exact[idOf(key)], alike[key.Value] = value, value
	}
	changed := false
	for key, value := range entries(over) {
		if below := cmp.Or(exact[idOf(key)], alike[key.Value]); below != nil {
			changed = layYAML(below, value) || changed
			continue
		}
		appendEntry(under, key, value)
		changed = true
	}
	return changed
}

func appendEntry(mapping, key, value *yaml.Node) {
	// A flow mapping such as {} would put everything into one line.
	if len(mapping.Content) == 0 {
		mapping.Style &^= yaml.FlowStyle
	}
	mapping.Content = append(mapping.Content, key, value)
}
