// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const (
	resticImage = "spawnery.test/restic:dev"

	// buildWorld adds the kinds of files that a real data directory has to the double's world.
	buildWorld = `mkdir -p world/region world/empty 'plugins/My Plugin' && head -c 1048576 /dev/urandom >world/region/r.1.0.mca &&
head -c 64 /dev/urandom >'plugins/My Plugin/key' && chmod 600 'plugins/My Plugin/key' && ln -s world/region latest`
	// listFiles prints the name and the type of everything in a directory, and the hash of each file.
	listFiles = `find . -mindepth 1 -exec stat -c '%F %N' {} + | sort && find . -type f -exec sha256sum {} + | sort`
)

// inWorld runs a script in a server's data directory.
func inWorld(ctx context.Context, namespace, server, script string) string {
	GinkgoHelper()
	return kubectl(ctx, "exec", server, "-n", namespace, "-c", naming.ContainerServer, "--", "/bin/sh", "-c", script)
}

// readerPod runs a script on a claim, as the user of the servers.
const readerPod = `
apiVersion: v1
kind: Pod
metadata: {name: reader, namespace: %s}
spec:
  restartPolicy: Never
  securityContext: {runAsUser: 1000, runAsGroup: 1000, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: reader
    image: spawnery.test/busybox:1
    command: [/bin/sh, -c, %q]
    workingDir: /claim
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
    volumeMounts: [{name: claim, mountPath: /claim}]
  volumes: [{name: claim, persistentVolumeClaim: {claimName: %s, readOnly: %t}}]
`

// filesOnClaim returns the output of listFiles for a claim.
func filesOnClaim(ctx context.Context, namespace, claim string) string {
	GinkgoHelper()
	return onClaim(ctx, namespace, claim, listFiles, true)
}

// onClaim runs a script on a claim, and returns its output.
func onClaim(ctx context.Context, namespace, claim, script string, readOnly bool) string {
	GinkgoHelper()
	apply(ctx, fmt.Sprintf(readerPod, namespace, script, claim, readOnly))
	defer kubectl(ctx, "delete", "pod", "reader", "-n", namespace, "--now")
	Eventually(ctx, cluster.Kubectl).WithArguments("", "get", "pod", "reader", "-n", namespace, "-o", "jsonpath={.status.phase}").
		WithPolling(resyncPeriod / 10).Should(BeElementOf("Succeeded", "Failed"))
	return kubectl(ctx, "logs", "reader", "-n", namespace)
}

// expectSameFiles compares two outputs of listFiles line by line, so that a failure names the file.
func expectSameFiles(got, want string) {
	GinkgoHelper()
	Expect(want).To(MatchRegexp(`(?m)^[0-9a-f]{64}  \./world/region/r\.1\.0\.mca$`))
	// A restore adds to the record of the software where the world has come from.
	record := regexp.MustCompile(`(?m)^[0-9a-f]{64}  \./\.spawnery-software$`)
	got, want = record.ReplaceAllString(got, "the record"), record.ReplaceAllString(want, "the record")
	Expect(strings.Split(got, "\n")).To(ConsistOf(strings.Split(want, "\n")))
}

func applyObject(ctx context.Context, object map[string]any) {
	GinkgoHelper()
	manifest, err := json.Marshal(object)
	Expect(err).NotTo(HaveOccurred())
	apply(ctx, string(manifest))
}

// createRepositorySecret creates a Secret until the spec ends, and returns the repository that it describes.
func createRepositorySecret(ctx context.Context, namespace, name string, variables map[string]string) v1alpha1.BackupRepository {
	GinkgoHelper()
	DeferCleanup(kubectl, "delete", "secret", name, "-n", namespace, "--ignore-not-found")
	applyObject(ctx, map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": name, "namespace": namespace}, "stringData": variables,
	})
	return v1alpha1.BackupRepository{SecretRef: v1alpha1.LocalReference{Name: name}, Image: resticImage}
}

// createSharedClaim creates a claim that every node can mount, until the spec ends.
func createSharedClaim(ctx context.Context, name string) {
	GinkgoHelper()
	DeferCleanup(kubectl, "delete", "pvc", name, inNetwork, timeoutArg)
	apply(ctx, fmt.Sprintf(`{"apiVersion":"v1","kind":"PersistentVolumeClaim","metadata":{"name":%q,"namespace":%q},`+
		`"spec":{"storageClassName":%q,"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"64Mi"}}}}`, name, framework.Namespace, sharedClass))
}

// createRepositoryClaim creates a claim for a repository, and its Secret.
func createRepositoryClaim(ctx context.Context, name string) v1alpha1.BackupRepository {
	GinkgoHelper()
	createSharedClaim(ctx, name)
	repository := createRepositorySecret(ctx, framework.Namespace, name, map[string]string{"RESTIC_PASSWORD": rand.Text()})
	repository.ClaimName = name
	return repository
}

// createBackedUpGroup creates a group with a repository, and fills its worlds. The cleanup also
// deletes all Backups and Restores, and the group's restored claims.
func createBackedUpGroup(ctx context.Context, group persistentGroup, repository v1alpha1.BackupRepository) {
	GinkgoHelper()
	name := group.name
	group.backup = &v1alpha1.BackupPolicy{Repository: repository}
	DeferCleanup(func(ctx context.Context) {
		kubectl(ctx, "delete", "mcbackup,mcrestore", "--all", inNetwork)
		kubectl(ctx, "delete", "pvc", "-l", v1alpha1.LabelWorldOf+"="+name, inNetwork, timeoutArg)
	})
	createPersistentGroups(ctx, group)
	for ordinal := range int32(group.replicas) {
		inWorld(ctx, framework.Namespace, naming.PersistentServerName(name, ordinal), buildWorld)
	}
}

var (
	createdBackup = regexp.MustCompile(`Created Backup (\S+) of`)
	restoredClaim = regexp.MustCompile(`Restored snapshot .* to claim (\S+):`)
	printedPatch  = regexp.MustCompile(`(?m)^kubectl patch .* -p '(.*)' -n `)
	// printedRestore finds the arguments of a suggested restore, without the flags that select the cluster.
	printedRestore = regexp.MustCompile(`kubectl spawnery (restore .*?) -n `)
)

// findIn returns the first group of a pattern in the plugin's output.
func findIn(output string, pattern *regexp.Regexp) string {
	GinkgoHelper()
	Expect(output).To(MatchRegexp(pattern.String()))
	return pattern.FindStringSubmatch(output)[1]
}

// runToEnd runs backup, drill or restore, expects it to succeed, and returns its output.
func runToEnd(ctx context.Context, args ...string) string {
	GinkgoHelper()
	out, err := spawnery(ctx, append(args, timeoutArg)...)
	Expect(err).NotTo(HaveOccurred())
	return out
}

// printRunsOnFailure prints the Backups and Restores of all namespaces, and the logs of the pods
// in the network's namespace, if the spec has failed.
func printRunsOnFailure(ctx context.Context) {
	if !CurrentSpecReport().Failed() {
		return
	}
	for _, args := range [][]string{
		{"get", "mcbackup,mcrestore", "-A", "-o", `custom-columns=NAME:.metadata.name,PHASE:.status.phase,MESSAGE:.status.conditions[0].message`},
		{"get", "pods,pvc", "-A", "-o", "wide"},
		{"logs", inNetwork, "-l", v1alpha1.LabelWorldOf, "--prefix", "--tail=15", "--ignore-errors", "--max-log-requests=50"},
		{"logs", inNetwork, "-l", podspec.LabelClaim + "," + naming.LabelServer, "--all-containers", "--prefix", "--tail=15", "--ignore-errors"},
	} {
		out, err := cluster.Kubectl(ctx, "", args...)
		GinkgoWriter.Printf("--- kubectl %v (error: %v)\n%s\n", args, err, lastLines(out))
	}
}
