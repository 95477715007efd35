// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const asOwner = "--as=owner"

// becomeOwner gives a user only the role spawnery-admin, and a folder for the rest of the spec.
func becomeOwner(ctx context.Context) string {
	GinkgoHelper()
	kubectl(ctx, "create", "rolebinding", "owner", "--clusterrole=spawnery-admin", "--user=owner", inNetwork)
	DeferCleanup(kubectl, "delete", "rolebinding", "owner", inNetwork)
	Eventually(ctx, cluster.Kubectl).WithArguments("", "auth", "can-i", "create", "pods", asOwner, inNetwork).Should(HavePrefix("yes"))
	return GinkgoT().TempDir()
}

// onFiles runs a subcommand of files as that user.
func onFiles(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return spawnery(ctx, append([]string{"files", asOwner}, args...)...)
}

func filesPods(ctx context.Context) string {
	return kubectl(ctx, "get", "pods", "-l", naming.LabelRole+"="+naming.RoleFiles, "-o", "name", inNetwork)
}

// buildPlugin builds the plugin into a folder, and returns its path.
func buildPlugin(ctx context.Context, folder string) string {
	GinkgoHelper()
	build := exec.CommandContext(ctx, "go", "build", "-o", folder, modulePath+"/cmd/kubectl-spawnery")
	build.Stderr = GinkgoWriter
	Expect(build.Run()).To(Succeed())
	return filepath.Join(folder, "kubectl-spawnery")
}

// sftpOffer is a process of "files sftp".
type sftpOffer struct {
	*os.Process

	port, password string
}

func offerSFTP(ctx context.Context, home, target string) sftpOffer {
	GinkgoHelper()
	command := exec.CommandContext(ctx, buildPlugin(ctx, home), "files", "sftp", target, "--port=0", asOwner, inNetwork, "--kubeconfig", *kubeconfig)
	command.Env, command.Stderr = append(os.Environ(), "XDG_CONFIG_HOME="+home), GinkgoWriter
	printed, err := command.StdoutPipe()
	Expect(err).NotTo(HaveOccurred())
	Expect(command.Start()).To(Succeed())
	DeferCleanup(func() {
		_, _ = io.Copy(io.Discard, printed)
		_ = command.Wait()
	})
	offer := sftpOffer{Process: command.Process}
	Expect(fmt.Fscanf(printed, "Address: sftp://minecraft@127.0.0.1:%s\nPassword: %s\n", &offer.port, &offer.password)).To(Equal(2))
	return offer
}

// runIn runs a shell script in a folder, and returns its output.
func runIn(ctx context.Context, folder, script string, variables ...string) string {
	GinkgoHelper()
	command := exec.CommandContext(ctx, "sh", "-ec", script)
	command.Dir, command.Env, command.Stderr = folder, append(os.Environ(), variables...), GinkgoWriter
	out, err := command.Output()
	Expect(err).NotTo(HaveOccurred(), "%s\n%s", script, out)
	return string(out)
}
