// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func TestSoftwareHasNoSecret(t *testing.T) {
	group := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{Image: "game:1", Env: []v1alpha1.EnvVar{
		{Name: "CF_FILE_ID", ValueFrom: &v1alpha1.EnvVarSource{SecretKeyRef: v1alpha1.KeyReference{Name: "s3cret", Key: "id"}}},
	}}}
	for name, value := range map[string]string{
		"CF_API_KEY": "s3cret", "MODPACK_TOKEN": "s3cret", "MODPACK": "https://a.test/s3cret/a.zip", "PACKWIZ_URL": "https://a:s3cret@a.test",
		"MODRINTH_MODPACK": "https://modrinth.com/a?t=s3cret", "TYPE": "$(s3cret)", "CF_PAGE_URL": "https://www.curseforge.com/a/files/1",
	} {
		group.Spec.Env = append(group.Spec.Env, v1alpha1.EnvVar{Name: name, Value: &value})
	}
	got := fmt.Sprint(podspec.SoftwareOfGroup(group).Checked())
	if strings.Contains(got, "s3cret") || strings.Count(got, "hidden:") != 5 || !strings.Contains(got, "/a/files/1") {
		t.Errorf("software = %s, want five hidden values and the public page", got)
	}
}

func TestSoftwareOfAnEarlierReleaseComesFromItsGame(t *testing.T) {
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{
		Name: naming.ContainerServer, Image: "game:1", Env: []corev1.EnvVar{{Name: "EULA", Value: "TRUE"}, {Name: "VERSION", Value: "1.21.4"}},
	}}}}
	want := serverspec.Software{Image: "game:1", Version: "1.21.4", Variables: map[string]string{"VERSION": "1.21.4"}}
	if diff := cmp.Diff(want, podspec.SoftwareOfPod(pod)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
