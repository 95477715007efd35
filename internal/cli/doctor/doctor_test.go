// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"os"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/installation"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// test/integration/doctor has the problems that an API server can be made to show.
func TestProblemsOfTheAPIServer(t *testing.T) {
	crds := func(meta metav1.ObjectMeta) []CRD {
		crd := &apiextensionsv1.CustomResourceDefinition{ObjectMeta: meta}
		return []CRD{{Known: crd, Installed: installation.One[apiextensionsv1.CustomResourceDefinition]{Object: crd}}}
	}
	for want, row := range map[string]struct {
		kubernetes string
		crds       []CRD
	}{
		"needs Kubernetes":         {kubernetes: "v1.32.9-eks-1"},
		"is not established":       {crds: crds(metav1.ObjectMeta{})},
		"The CRD is being deleted": {crds: crds(metav1.ObjectMeta{DeletionTimestamp: &metav1.Time{}})},
	} {
		diagnosis := Diagnose(&Facts{Installation: &installation.Installation{Kubernetes: row.kubernetes, Gap: "of the test"}, CRDs: row.crds})
		if text := diagnosis.Text(terminal.Colours{}); diagnosis.count(Failed) != 1 || !strings.Contains(text, want) {
			t.Errorf("want one failure with %q, got:\n%s", want, text)
		}
	}
}

func TestTheOldestKubernetesIsThatOfTheBundle(t *testing.T) {
	csv, err := os.ReadFile("../../../bundle/manifests/spawnery-operator.clusterserviceversion.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(csv), "minKubeVersion: "+oldestKubernetes+".") {
		t.Errorf("oldestKubernetes is %s, but the bundle has another minKubeVersion", oldestKubernetes)
	}
}

func TestAQuotedCommandCanBePasted(t *testing.T) {
	const message = `to confirm: kubectl patch servergroup survival -p '{"spec":{}}'`
	if got := sentence(message); got != message {
		t.Errorf("got %s, want it unchanged", got)
	}
}
