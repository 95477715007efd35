// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package v1alpha1_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// bases are the valid objects that the test cases patch.
var bases = map[string]string{
	"network": `
kind: Network
spec: {}`,
	"proxygroup": `
kind: ProxyGroup
spec:
  networkRef: {name: production}
  expose: {type: NodePort, nodePort: {port: 30565}}
  routing: {fallbackGroups: [hub]}`,
	"upstream proxygroup": `
kind: ProxyGroup
spec:
  networkRef: {name: production}
  expose: {type: LoadBalancer}
  upstream: {secretRef: {name: velocity}, trustedCIDRs: [10.0.0.0/8]}
  routing: {fallbackGroups: [hub]}`,
	"balanced proxygroup": `
kind: ProxyGroup
spec:
  networkRef: {name: production}
  expose: {type: LoadBalancer, loadBalancer: {loadBalancerClass: example.org/fast}}
  routing: {fallbackGroups: [hub]}`,
	"ephemeral": `
kind: ServerGroup
spec:
  networkRef: {name: production}
  type: Ephemeral
  image: example.org/paper:1
  maxPlayers: 50
  scaling: {minReplicas: 2, maxReplicas: 8, spareSlots: 30}`,
	"persistent": `
kind: ServerGroup
spec:
  networkRef: {name: production}
  type: Persistent
  image: example.org/paper:1
  maxPlayers: 50
  replicas: 2
  storage: {size: 10Gi, storageClassName: fast}`,
	"persistent without a class": `
kind: ServerGroup
spec:
  networkRef: {name: production}
  type: Persistent
  image: example.org/paper:1
  maxPlayers: 50
  replicas: 2
  storage: {size: 10Gi}`,
	"server": `
kind: Server
spec:
  groupRef: {name: hub}
  networkRef: {name: production}`,
	"boost": `
kind: ScaleBoost
spec: {groupRef: {name: hub}, replicas: 2}`,
	"backup": `
kind: Backup
spec: {groupRef: {name: survival}, ordinal: 0}`,
	"restore": `
kind: Restore
spec: {groupRef: {name: survival}, source: {ordinal: 0}}`,
	"external": `
kind: ExternalServer
spec: {networkRef: {name: production}, address: "modded.example.org:25565", maxPlayers: 40, forwardingSecretRef: {name: modded}}`,
	"assignment": `
kind: WorldAssignment
metadata: {name: islands-17}
spec: {groupRef: {name: islands}, ordinal: 17, title: ada, players: [Ada]}`,
	"rule": `
kind: JoinRule
spec: {networkRef: {name: production}, type: Maintenance}`,
}

// TestOnAPIServer runs all tests that need an API server against one shared instance.
func TestOnAPIServer(t *testing.T) {
	env := testenv.Start(t)
	t.Run("creating", func(t *testing.T) { testCreate(t, env) })
	t.Run("updating", func(t *testing.T) { testUpdate(t, env) })
	t.Run("samples", func(t *testing.T) { testSamples(t, env) })
	t.Run("examples of each stored bundle", func(t *testing.T) { testReleased(t, env) })
	t.Run("documented manifests", func(t *testing.T) { testDocumented(t, env) })
	t.Run("manifest snippets in the docs", func(t *testing.T) { testDocSnippets(t, env) })
}

// testCreate creates one valid and one invalid object for each validation rule.
func testCreate(t *testing.T, env *testenv.Env) {
	namespace := env.Namespace(t)
	options := errorOptions(t, env)
	for name, row := range createRows() {
		t.Run(name, func(t *testing.T) {
			accepted := object(t, namespace, row.base, row.accept)
			if err := env.Client.Create(t.Context(), accepted, client.DryRunAll); err != nil {
				t.Errorf("%s was rejected:\n%v", row.accept, err)
			}
			rejected := object(t, namespace, row.base, row.reject)
			err := env.Client.Create(t.Context(), rejected, client.DryRunAll)
			if diff := cmp.Diff(row.want, validationErrors(t, err), options); diff != "" {
				t.Errorf("creating %s (-want +got):\n%s", row.reject, diff)
			}
		})
	}
}

// testUpdate applies one valid and one invalid patch for each transition rule, which is a CEL rule
// that uses oldSelf.
func testUpdate(t *testing.T, env *testenv.Env) {
	options := errorOptions(t, env)
	for name, row := range updateRows() {
		t.Run(name, func(t *testing.T) {
			existing := object(t, env.Namespace(t), row.base, "")
			if err := env.Client.Create(t.Context(), existing); err != nil {
				t.Fatal(err)
			}
			if err := patch(t, env, existing, row.accept); err != nil {
				t.Errorf("%s was rejected:\n%v", row.accept, err)
			}
			if diff := cmp.Diff(row.want, validationErrors(t, patch(t, env, existing, row.reject)), options); diff != "" {
				t.Errorf("patching %s (-want +got):\n%s", row.reject, diff)
			}
		})
	}
}

// TestEveryRuleIsTested fails if a CRD has a validation rule without a test case.
func TestEveryRuleIsTested(t *testing.T) {
	var expectedErrors []string
	for _, rows := range []map[string]admissionRow{createRows(), updateRows()} {
		for _, row := range rows {
			kind := object(t, "any", row.base, "").GetKind()
			for expected := range strings.Lines(row.want) {
				expectedErrors = append(expectedErrors, kind+" "+strings.TrimSpace(expected))
			}
		}
	}
	for _, rule := range declaredRules(t) {
		tested := slices.ContainsFunc(expectedErrors, func(expected string) bool {
			return strings.HasPrefix(expected, rule.prefix) && strings.Contains(expected, rule.message)
		})
		if !tested {
			t.Errorf("no test case is rejected with %q ... %q", rule.prefix, rule.message)
		}
	}
}

// object returns the object bases[base] with the patch applied.
func object(t *testing.T, namespace, base, patch string) *unstructured.Unstructured {
	t.Helper()
	var content, changes map[string]any
	for text, into := range map[string]*map[string]any{bases[base]: &content, patch: &changes} {
		if err := yaml.UnmarshalStrict([]byte(text), into); err != nil {
			t.Fatalf("%v in %s", err, text)
		}
	}
	if content == nil {
		t.Fatalf("no base %q", base)
	}
	merge(content, changes)
	result := &unstructured.Unstructured{Object: content}
	result.SetAPIVersion("spawnery.cloud/v1alpha1")
	result.SetNamespace(namespace)
	if result.GetName() == "" {
		result.SetName("under-test")
	}
	return result
}

// merge applies a JSON merge patch. Null deletes a key, maps are merged, and other values are
// replaced.
func merge(into, changes map[string]any) {
	for key, value := range changes {
		nested, isMap := value.(map[string]any)
		existing, wasMap := into[key].(map[string]any)
		switch {
		case value == nil:
			delete(into, key)
		case isMap && wasMap:
			merge(existing, nested)
		default:
			into[key] = value
		}
	}
}

func patch(t *testing.T, env *testenv.Env, existing *unstructured.Unstructured, changes string) error {
	t.Helper()
	content, err := yaml.YAMLToJSON([]byte(changes))
	if err != nil {
		t.Fatal(err)
	}
	change := client.RawPatch(types.MergePatchType, content)
	return env.Client.Patch(t.Context(), existing.DeepCopy(), change, client.DryRunAll)
}

// validationErrors returns the field and message of each cause in err, one per line.
func validationErrors(t *testing.T, err error) string {
	t.Helper()
	if err == nil {
		return "accepted"
	}
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || status.Status().Details == nil {
		t.Fatalf("got %v, want a validation error", err)
	}
	var lines []string
	for _, cause := range status.Status().Details.Causes {
		if !strings.Contains(cause.Message, "some validation rules were not checked") {
			lines = append(lines, cause.Field+": "+cause.Message)
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// declaredRule is a validation rule of a CRD. The rule's error starts with prefix and contains
// message. The prefix consists of the kind and the field.
type declaredRule struct{ prefix, message string }

func declaredRules(t *testing.T) []declaredRule {
	t.Helper()
	var rules []declaredRule
	for _, crd := range crds(t) {
		root := crd.Spec.Versions[0].Schema.OpenAPIV3Schema
		rules = append(rules, schemaRules(crd.Spec.Names.Kind+" ", "", root)...)
	}
	if len(rules) < 50 {
		t.Fatalf("only %d rules found", len(rules))
	}
	return rules
}

// schemaRules lists the CEL rules, enums, patterns and numeric bounds of the fields that users
// write.
func schemaRules(kind, path string, schema *apiextensionsv1.JSONSchemaProps) []declaredRule {
	if path == "status" || slices.Contains(embedded, path) {
		return nil
	}
	var rules []declaredRule
	add := func(message string) { rules = append(rules, declaredRule{kind + path, message}) }
	for _, rule := range schema.XValidations {
		message := rule.Message
		if message == "" {
			message = strings.Split(rule.MessageExpression, "'")[1]
		}
		add(message)
	}
	for message, declared := range map[string]bool{
		"Unsupported value":        len(schema.Enum) > 0,
		"should match":             schema.Pattern != "" && !schema.XIntOrString,
		"greater than or equal to": schema.Minimum != nil,
		"less than or equal to":    schema.Maximum != nil,
	} {
		if declared {
			add(message)
		}
	}
	for name, property := range schema.Properties {
		rules = append(rules, schemaRules(kind, strings.TrimPrefix(path+"."+name, "."), &property)...)
	}
	if schema.Items != nil && schema.Items.Schema != nil {
		rules = append(rules, schemaRules(kind, path+"[0]", schema.Items.Schema)...)
	}
	return rules
}

// embedded lists the fields with Kubernetes types, whose rules are not tested here.
var embedded = []string{
	"spec.resources", "spec.scheduling", "spec.defaults.resources", "spec.defaults.scheduling",
}
