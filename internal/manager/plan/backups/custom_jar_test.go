// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestAnotherJarIsOtherSoftware(t *testing.T) {
	for _, name := range []string{"CUSTOM_SERVER", "PAPER_CUSTOM_JAR", "FABRIC_LAUNCHER", "FORGE_INSTALLER_URL", "NEOFORGE_INSTALLER", "FTB_SERVER_MOD"} {
		with := func(jar string) Software {
			return SoftwareOf(&v1alpha1.ServerGroupSpec{Env: []v1alpha1.EnvVar{{Name: name, Value: &jar}}}, 0)
		}
		if with("/data/paper-1.21.11.jar") == with("/data/paper-26.1.2.jar") {
			t.Errorf("a new %s causes no backup", name)
		}
	}
}
