// SPDX-License-Identifier: Apache-2.0

package whatif

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

const sample = "../../../config/samples/lobby.yaml"

func sampleManifest(t testing.TB, replacements ...string) []byte {
	t.Helper()
	content, err := os.ReadFile(sample)
	if err != nil {
		t.Fatal(err)
	}
	text := string(content)
	for i := 0; i < len(replacements); i += 2 {
		if !strings.Contains(text, replacements[i]) {
			t.Fatalf("the sample does not contain %q", replacements[i])
		}
		text = strings.ReplaceAll(text, replacements[i], replacements[i+1])
	}
	return []byte(text)
}

func TestReadGroupAppliesDefaults(t *testing.T) {
	group, err := ReadGroup(t.Context(), "lobby.yaml", sampleManifest(t), "")
	if err != nil {
		t.Fatal(err)
	}
	want := v1alpha1.ServerGroupSpec{
		NetworkRef: v1alpha1.NetworkReference{Name: "production"},
		Type:       v1alpha1.GroupEphemeral,
		Image:      "docker.io/itzg/minecraft-server:" + itzg.ImageRelease + "-java25",
		MaxPlayers: 40,
		Scaling: v1alpha1.Scaling{
			MinReplicas: new(int32(1)), MaxReplicas: 8, SpareSlots: new(int32(20)),
			ScaleDownStabilizationSeconds: new(int32(300)), Consolidation: v1alpha1.ConsolidationEnabled,
		},
		Update: v1alpha1.ServerUpdate{
			Strategy: v1alpha1.UpdateRolling, MaxUnavailable: 1, MaxStaleSeconds: new(int32(0)), MinReadySeconds: new(int32(30)),
		},
		Drain:                         v1alpha1.ServerDrain{TimeoutSeconds: 60},
		TerminationGracePeriodSeconds: 60,
		FailedRetentionSeconds:        new(int32(3600)),
		SlowRetrySeconds:              600,
		EnforcePlayableSlots:          new(false),
		Server:                        group.Spec.Server,
		Env:                           group.Spec.Env,
		Resources:                     group.Spec.Resources,
	}
	if diff := cmp.Diff(want, group.Spec); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if group.Spec.Server.DataDir != "/data" || group.Spec.Server.Port != 25565 {
		t.Errorf("nested defaults are missing: %+v", group.Spec.Server)
	}
}

func TestReadGroupAcceptsEncodingsAndLists(t *testing.T) {
	want, err := ReadGroup(t.Context(), "lobby.yaml", sampleManifest(t), "")
	if err != nil {
		t.Fatal(err)
	}
	two := "kind: Network\n---\n" + string(sampleManifest(t))
	for name, content := range map[string]string{
		"UTF-16 with two documents":  utf16LE(two),
		"CR line ends":               strings.ReplaceAll(two, "\n", "\r"),
		"a BOM before the first ---": "\ufeff---\n" + two,
		"a comment in Windows-1252":  "# f\xfcr Freitag\n" + two,
		"a List from kubectl get":    "apiVersion: v1\nkind: List\nitems:\n- " + string(sampleManifest(t, "\n", "\n  ")),
	} {
		t.Run(name, func(t *testing.T) {
			got, err := ReadGroup(t.Context(), "lobby.yaml", []byte(content), "")
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestInvalidManifestErrorNamesFileAndField(t *testing.T) {
	const scaling = "  scaling:\n    minReplicas: 1\n    maxReplicas: 8\n    spareSlots: 20\n    consolidation: Enabled\n"
	two := string(sampleManifest(t)) + "---\n" + string(sampleManifest(t, "name: lobby", "name: other"))
	for name, row := range map[string]struct {
		content string
		group   string
		want    string
	}{
		"empty":               {"", "", "lobby.yaml: no ServerGroup found"},
		"no ServerGroup":      {"kind: Network\n", "", `lobby.yaml: no ServerGroup found; the file has kind "Network"`},
		"no object":           {"[1]\n", "", "lobby.yaml: not a Kubernetes object: the document is not a map"},
		"invalid YAML":        {"kind: Network\n---\na: [\n", "", "lobby.yaml: invalid YAML: line 3: did not find expected node content"},
		"another version":     {string(sampleManifest(t, "v1alpha1", "v9")), "", "lobby.yaml: apiVersion of a ServerGroup is spawnery.cloud/v9; this program supports only spawnery.cloud/v1alpha1"},
		"two groups":          {two, "", "lobby.yaml: found 2 ServerGroups (lobby, other); select one with --group"},
		"no such group":       {two, "hub", `lobby.yaml: ServerGroup "hub" not found; the file has lobby, other`},
		"a misspelled name":   {string(sampleManifest(t, "spareSlots", "spareSlot")), "", `lobby.yaml: unknown field "spec.scaling.spareSlot"`},
		"a missing number":    {string(sampleManifest(t, "    spareSlots: 20\n", "")), "", "lobby.yaml: spec.scaling.spareSlots: Required value"},
		"a word for a number": {string(sampleManifest(t, "maxReplicas: 8", "maxReplicas: eight")), "", "lobby.yaml: spec.scaling.maxReplicas must be a whole number, in digits and without quotes"},
		"a code block":        {"```yaml\nkind: ServerGroup\n```\n", "", "lobby.yaml: invalid YAML: found character that cannot start any token; line 1 is the fence of a Markdown code block; remove it"},
		"a tab":               {"kind: Network\n---\nspec:\n\ta: 1\n", "", "lobby.yaml: invalid YAML: line 4: found character that cannot start any token; line 4 is indented with a tab; use spaces"},
		"a no-break space":    {"a:\u00a01\nb: 2\n", "", "lobby.yaml: invalid YAML: line 2: mapping values are not allowed in this context; line 1 has a no-break space; use a plain space"},
		"a misspelled kind":   {string(sampleManifest(t, "kind: ServerGroup", "kind: Servergroup")), "", `lobby.yaml: no ServerGroup found; the file has kind "Servergroup"`},
		"no name":             {string(sampleManifest(t, "  name: lobby\n", "")), "", "lobby.yaml: metadata.name: Required value"},
		"too small":           {string(sampleManifest(t, "maxReplicas: 8", "maxReplicas: 0")), "", "lobby.yaml: spec.scaling.maxReplicas should be greater than or equal to 1"},
		"no such type":        {string(sampleManifest(t, "Ephemeral", "Fleeting")), "", `lobby.yaml: spec.type: Unsupported value: "Fleeting": supported values: "Ephemeral", "Persistent"`},
		"minimum too large":   {string(sampleManifest(t, "minReplicas: 1", "minReplicas: 9")), "", "lobby.yaml: spec.scaling: minReplicas must not exceed maxReplicas"},
		"no scaling":          {string(sampleManifest(t, scaling, "")), "", "lobby.yaml: spec: scaling is required for type Ephemeral and forbidden for Persistent"},
		"too many playable":   {string(sampleManifest(t, "maxPlayers: 40", "maxPlayers: 40\n  playableSlots: 41")), "", "lobby.yaml: spec: playableSlots must not exceed maxPlayers"},
		"minAvailable too large": {
			string(sampleManifest(t, "minReadySeconds: 30", "minAvailable: 8")), "",
			"lobby.yaml: spec: update.minAvailable must be less than scaling.maxReplicas",
		},
		"a rule that does not affect scaling": {
			string(sampleManifest(t, "name: TYPE", "name: SPAWNERY_TYPE")), "",
			"lobby.yaml: spec.env[0]: names beginning SPAWNERY_ belong to the operator",
		},
		"a persistent group": {
			string(sampleManifest(t, "Ephemeral", "Persistent", "  update:\n", "", "    minReadySeconds: 30\n", "", scaling, "  replicas: 1\n  storage: {size: 1Gi}\n")), "",
			"lobby.yaml: spec.type is Persistent: only Ephemeral groups are sized by minReplicas, maxReplicas and spareSlots",
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := ReadGroup(t.Context(), "lobby.yaml", []byte(row.content), row.group)
			if err == nil || err.Error() != row.want {
				t.Errorf("ReadGroup() error = %v\nwant %s", err, row.want)
			}
		})
	}
	if group, err := ReadGroup(t.Context(), "lobby.yaml", []byte(two), "other"); err != nil || group.Name != "other" {
		t.Errorf("ReadGroup() = %v, %v, want the group named other", group, err)
	}
}
