// SPDX-License-Identifier: Apache-2.0

package scaffold

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"strconv"
	"strings"
	"text/template"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/crdschema"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

//go:embed network.yaml.tmpl
var networkTemplate string

// smallestMemory and smallestWorld catch a quantity without a unit, which means bytes.
var (
	smallestMemory = resource.MustParse("256Mi")
	smallestWorld  = resource.MustParse("16Mi")
)

// network holds the values of the template.
type network struct {
	Name, Namespace   string
	Software          software
	Version, Image    string
	Memory, WorldSize string
	NodePort          int
	LoadBalancer      bool
	Offline           bool
	// OneServer selects a single world whose game logs its players in, without a proxy.
	OneServer bool
}

// render returns the manifest. It has passed the validation of the CRDs.
func (n network) render(ctx context.Context) (string, error) {
	n.Image = cmp.Or(n.Image, n.Software.image.Image(n.Version))
	if err := cmp.Or(
		checkName("--name", n.Name), checkName("--namespace", n.Namespace), checkPort(n.NodePort),
		checkSize("--memory", n.Memory, smallestMemory), checkSize("--world-size", n.WorldSize, smallestWorld),
	); err != nil {
		return "", err
	}
	var manifest strings.Builder
	parsed := template.Must(template.New("network").Funcs(template.FuncMap{"quote": quote}).Parse(networkTemplate))
	if err := parsed.Execute(&manifest, n); err != nil {
		return "", fmt.Errorf("writing the manifest: %w", err)
	}
	return manifest.String(), validate(ctx, manifest.String())
}

// warnings returns what the user must know before they apply the manifest.
func (n network) warnings() []string {
	var warnings []string
	switch {
	case !n.OneServer && n.Software.Forwarding == v1alpha1.ForwardingNone:
		warnings = append(warnings, "vanilla has no forwarding of player identities: its servers accept any player name, and players get offline UUIDs and no skins")
	case n.OneServer && n.Offline:
		warnings = append(warnings, "everyone who reaches the server can join under any name, including a server operator's name")
	}
	if n.Software.Type == "PAPER" && itzg.IsBefore(itzg.NewestStablePaper, n.Version) {
		warnings = append(warnings, fmt.Sprintf("Paper has no stable build for Minecraft %s that this plugin knows of, so the image may install a test build; "+
			"omit --version to run %s", n.Version, itzg.NewestStablePaper))
	}
	warnings = append(warnings, n.Software.warnings()...)
	if n.NodePort < 30000 || n.NodePort > 32767 {
		warnings = append(warnings, "most clusters allow only node ports from 30000 to 32767; to let players connect on port 25565, use --load-balancer")
	}
	return warnings
}

func validate(ctx context.Context, manifest string) error {
	for document := range strings.SplitSeq(manifest, "\n---\n") {
		var object map[string]any
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			return fmt.Errorf("reading the manifest back: %w", err)
		}
		if err := crdschema.Admit(ctx, object); err != nil {
			return fmt.Errorf("the flags produce an invalid %s: %w", object["kind"], err)
		}
	}
	return nil
}

// quote adds quotes if YAML would not read the text back as the same string, as with 2026 or "no".
func quote(text string) string {
	var parsed []any
	if err := yaml.Unmarshal([]byte("["+text+"]"), &parsed); err == nil && len(parsed) == 1 && parsed[0] == text {
		return text
	}
	return strconv.Quote(text)
}

func checkName(flag, name string) error {
	if len(validation.IsDNS1123Label(name)) > 0 {
		return fmt.Errorf("%s %q is not a valid name; use lowercase letters, digits and dashes", flag, name)
	}
	return nil
}

func checkPort(port int) error {
	if len(validation.IsValidPortNum(port)) > 0 {
		return fmt.Errorf("--node-port is %d; use a port in the cluster's node port range, by default 30000 to 32767", port)
	}
	return nil
}

func checkSize(flag, text string, smallest resource.Quantity) error {
	if size, err := resource.ParseQuantity(text); err != nil || size.Cmp(smallest) < 0 {
		return fmt.Errorf("%s is %q; specify at least %s, with a unit such as 4Gi", flag, text, &smallest)
	}
	return nil
}
