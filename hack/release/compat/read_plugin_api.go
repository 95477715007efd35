// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
)

// operation is the part of an OpenAPI operation that a client depends on.
type operation struct {
	Parameters []struct {
		Name     string `json:"name"`
		In       string `json:"in"`
		Required bool   `json:"required"`
		Schema   schema `json:"schema"`
	} `json:"parameters"`
	RequestBody body            `json:"requestBody"`
	Responses   map[string]body `json:"responses"`
}

type body struct {
	Required bool `json:"required"`
	Content  map[string]struct {
		Schema schema `json:"schema"`
	} `json:"content"`
}

// readPluginAPI adds the routes of the OpenAPI document. The agent's own tests
// compare that document with what the agent serves.
func (t tree) readPluginAPI(context.Context) error {
	var document any
	err := readYAML(filepath.Join(t.root, "docs/reference/plugin-api.yaml"), &document)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	encoded, err := json.Marshal(resolve(document, document, nil))
	if err != nil {
		return err
	}
	var api struct {
		Servers []struct {
			URL string `json:"url"`
		} `json:"servers"`
		Paths map[string]map[string]operation `json:"paths"`
	}
	if err := json.Unmarshal(encoded, &api); err != nil {
		return fmt.Errorf("parsing the operations: %w", err)
	}
	for _, server := range api.Servers {
		t.add("route server %s", server.URL)
	}
	t.Requests = map[string]*schema{}
	for path, operations := range api.Paths {
		for method, op := range operations {
			t.addRoute(strings.ToUpper(method)+" "+path, op)
		}
	}
	return nil
}

// resolve returns a copy of node in which each $ref is replaced by its target. enclosing lists the
// references that are being resolved. They are not replaced again, because the recursion would
// never end.
func resolve(document, node any, enclosing []string) any {
	switch node := node.(type) {
	case []any:
		resolved := make([]any, len(node))
		for i, element := range node {
			resolved[i] = resolve(document, element, enclosing)
		}
		return resolved
	case map[string]any:
		if ref, ok := node["$ref"].(string); ok && !slices.Contains(enclosing, ref) {
			target := document
			for key := range strings.SplitSeq(strings.TrimPrefix(ref, "#/"), "/") {
				object, _ := target.(map[string]any)
				target = object[key]
			}
			return resolve(document, target, append(enclosing, ref))
		}
		resolved := map[string]any{}
		for key, value := range node {
			resolved[key] = resolve(document, value, enclosing)
		}
		// OpenAPI 3.1 writes a nullable type as a list. The schema of a CRD has a field for that.
		if types, ok := node["type"].([]any); ok && len(types) == 2 && types[1] == "null" {
			resolved["type"], resolved["nullable"] = types[0], true
		}
		return resolved
	}
	return node
}

// addRoute adds a route and its responses. It stores the parameters and the body as the fields of
// one schema, so that they can be compared like a CRD.
func (t tree) addRoute(route string, op operation) {
	t.add("route %s", route)
	request := &schema{Properties: map[string]schema{}}
	for _, parameter := range op.Parameters {
		name := parameter.In + ":" + parameter.Name
		request.Properties[name] = parameter.Schema
		if parameter.Required {
			request.Required = append(request.Required, name)
		}
	}
	for mediaType, content := range op.RequestBody.Content {
		request.Properties["body:"+mediaType] = content.Schema
		if op.RequestBody.Required {
			request.Required = append(request.Required, "body:"+mediaType)
		}
	}
	slices.Sort(request.Required)
	dropDescriptions(request)
	t.Requests[route] = request
	for status, response := range op.Responses {
		t.add("route %s %s", route, status)
		for mediaType, content := range response.Content {
			t.addResponse(fmt.Sprintf("route %s %s %s ", route, status, mediaType), &content.Schema)
		}
	}
}

// addResponse adds each field of a response to the surface. It records the field's type, its
// allowed values, and whether it is always sent.
func (t tree) addResponse(path string, s *schema) {
	t.add("%s", strings.Join(strings.Fields(path+" "+s.Type+" "+s.Format), " "))
	for _, value := range enum(s) {
		t.add("%s value %s", path, value)
	}
	for _, name := range s.Required {
		t.add("%s.%s required", path, name)
	}
	for name, field := range s.Properties {
		t.addResponse(path+"."+name, &field)
	}
	if s.Items != nil && s.Items.Schema != nil {
		t.addResponse(path+"[]", s.Items.Schema)
	}
}
