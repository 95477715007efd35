// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"debug/elf"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/imageregistry"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
	"github.com/spawnery/spawnery-operator/test/packaging/olmtest"
)

const minestomDockerfile = "examples/minestom/Dockerfile"

var _ = Describe("A clean clone, with buildah in place of Docker", Ordered, ContinueOnFailure, Label("dockerfiles"), func() {
	var c clone

	BeforeAll(func(ctx SpecContext) {
		startPlainCluster(ctx)
		c = newClone(ctx)
		// The image of Paper needs the internet, so make e2e-games builds it.
		Expect(strings.Fields(c.run(ctx, "git ls-files '*Dockerfile*' ':!examples/paper'"))).To(
			ConsistOf("Dockerfile", "bundle.Dockerfile", "catalog.Dockerfile", minestomDockerfile), "each Dockerfile needs a spec")
		c.addBaseImages(ctx)
	})

	It("installs the operator with the README's command", func(ctx SpecContext) {
		c.run(ctx, olmtest.CodeBlock(GinkgoTB(), "README.md", "docker-build"))
		waitForManager(ctx, registry.DirectName(imageTagBase)+":v"+workingVersion())
		Expect(c.run(ctx, "git status --porcelain --ignored")).To(BeEmpty(), "the installation builds no tools")
	})

	It("lets a player join Minestom from its Dockerfile, and grows the lobby", func(ctx SpecContext) {
		Expect(os.CopyFS(filepath.Join(c.dir, "examples/minestom/target/app"), os.DirFS(inBin("minestom", "app")))).To(Succeed())
		c.publish(ctx, "minestom:dev", "examples/minestom")
		c.run(ctx, "kubectl apply -k test/demo")
		Expect(cluster.WaitForSize(ctx, hub, 2, timeout)).To(HaveLen(2))
		address, err := cluster.WaitForAddress(ctx, edge, timeout)
		Expect(err).NotTo(HaveOccurred())
		players := &framework.Players{Address: address, Version: framework.MinestomVersion}
		defer players.Leave()
		Expect(players.JoinGroup(ctx, timeout, "Nora", hub)).NotTo(BeEmpty())

		By("joining with more players than the two lobbies have seats")
		Expect(players.JoinBots(ctx, timeout, "Anna", "Bert", "Carl", "Dora", "Emil", "Finn", "Gina", "Hugo")).To(Succeed())
		grown := func(ready []string, _ []v1alpha1.Server) bool { return len(ready) > 2 }
		Expect(cluster.WaitForServers(ctx, hub, "a third lobby", timeout, grown)).Error().NotTo(HaveOccurred())
		Expect(players.Disconnected()).To(Succeed())
	})

	It("serves the catalog of the stored releases", func(ctx SpecContext) {
		c.publish(ctx, "stored-catalog:dev", "-f catalog.Dockerfile .")
		kubectl(ctx, "apply", "-f", "testdata/catalog-pod.yaml")
		kubectl(ctx, "wait", "--for=condition=Ready", "-f", "testdata/catalog-pod.yaml", timeoutArg)
	})

	It("publishes a bundle and a catalog with the manual's commands", func(ctx SpecContext) {
		c.run(ctx, olmtest.ManualSteps(GinkgoTB(), olmtest.InstallHeading)[0])
		base, tag := registry.DirectName(imageTagBase), ":v"+workingVersion()
		Expect(c.run(ctx, "opm render "+base+"-bundle"+tag)).To(ContainSubstring(base + tag))
		Expect(c.run(ctx, "opm render "+base+"-catalog"+tag)).To(ContainSubstring(base + "-bundle" + tag))
	})

	It("keeps a kubeconfig out of the build", func(ctx SpecContext) {
		c.run(ctx, `touch kind.kubeconfig; printf 'FROM scratch\nCOPY . /\n' | "$CONTAINER_TOOL" build -t localhost/context -f - .`)
		root := c.mount(ctx, "localhost/context")
		Expect(filepath.Join(root, "main.go")).To(BeARegularFile())
		Expect(filepath.Join(root, "kind.kubeconfig")).NotTo(BeAnExistingFile())
	})

	It("builds for another platform", func(ctx SpecContext) {
		architecture, machine := "arm64", elf.EM_AARCH64
		if runtime.GOARCH == architecture {
			architecture, machine = "amd64", elf.EM_X86_64
		}
		c.run(ctx, "make docker-build IMG=localhost/other PLATFORM=linux/"+architecture)
		Expect(c.run(ctx, `"$CONTAINER_TOOL" inspect --type image --format '{{.OCIv1.Architecture}}' localhost/other`)).To(Equal(architecture))
		root := c.mount(ctx, "localhost/other")
		for _, name := range []string{"manager", "agent", "proxy"} {
			program, err := elf.Open(filepath.Join(root, name))
			Expect(err).NotTo(HaveOccurred())
			DeferCleanup(program.Close)
			Expect(program.Machine).To(Equal(machine), name)
		}
		for _, name := range []string{"LICENSE", "GO_LICENSE", "THIRD_PARTY_LICENSES", "CA_CERTIFICATES"} {
			Expect(filepath.Join(root, "licenses", name)).To(BeARegularFile())
		}
	})
})

// clone is a clone of HEAD that has its own image storage, and this machine's caches.
type clone struct {
	dir string
	env []string
}

func newClone(ctx context.Context) clone {
	GinkgoHelper()
	cache, err := os.UserCacheDir()
	Expect(err).NotTo(HaveOccurred())
	c := clone{dir: newDir(), env: []string{
		"CONTAINER_TOOL=" + projectPath("test/packaging/e2eolm/testdata/buildah.sh"), "STORAGE=" + newDir(), "XDG_CACHE_HOME=" + cache, "GOPROXY=off",
	}}
	for _, name := range []string{"GOROOT", "GOMODCACHE", "GOCACHE"} {
		value, err := exec.CommandContext(ctx, "go", "env", name).Output()
		Expect(err).NotTo(HaveOccurred())
		c.env = append(c.env, name+"="+strings.TrimSpace(string(value)))
	}
	run(exec.CommandContext(ctx, "git", "clone", "file://"+projectPath("."), c.dir))
	return c
}

// run runs commands with the test's registry in place of the manual's, and returns their output.
func (c clone) run(ctx context.Context, commands string) string {
	GinkgoHelper()
	command := newCommand(ctx, "bash", "-euc", strings.ReplaceAll(commands, "registry.example.com", registry.Address))
	var stderr strings.Builder
	command.Dir, command.Env, command.Stderr = c.dir, append(command.Env, c.env...), &stderr
	out, err := command.Output()
	Expect(err).NotTo(HaveOccurred(), "%s\n%s%s", commands, out, &stderr)
	return strings.TrimSpace(string(out))
}

// publish builds an image, and pushes it to the test's registry.
func (c clone) publish(ctx context.Context, name, buildArgs string) {
	GinkgoHelper()
	c.run(ctx, fmt.Sprintf(`"$CONTAINER_TOOL" build -t %s %s; "$CONTAINER_TOOL" push %[1]s`, registry.Address+"/"+name, buildArgs))
}

// mount returns a folder with the files of an image.
func (c clone) mount(ctx context.Context, image string) string {
	GinkgoHelper()
	return c.run(ctx, `"$CONTAINER_TOOL" mount "$("$CONTAINER_TOOL" from --pull=never `+image+`)"`)
}

// addBaseImages makes local images with the names of the Dockerfiles' base images.
func (c clone) addBaseImages(ctx context.Context) {
	GinkgoHelper()
	c.addBaseImage(ctx, "Dockerfile", withShell(ctx, "-link=/bin/mkdir=busybox", "-authorities=/etc/ssl/certs/ca-certificates.crt"),
		"USER 0", "ENV PATH=/usr/local/go/bin:/bin GOPATH=/go GOCACHE=/go/cache GOPROXY=off")
	c.addBaseImage(ctx, "catalog.Dockerfile", opmWith(ctx), "USER 1001")
	// Only the Java runtime and the shell remain of the test image.
	c.addBaseImage(ctx, minestomDockerfile, imageregistry.Read(ctx, GinkgoTB(), inBin("e2e-olm", "minestom.tar")),
		"USER 0", "WORKDIR /", "RUN /bin/busybox rm -rf /app /start.sh /data", `ENTRYPOINT ["/bin/busybox", "false"]`)
}

var baseImageName = regexp.MustCompile(`(?m)^FROM (?:--\S+ )?(\S+)`)

// addBaseImage applies instructions to an image, and names the result as the first FROM of a Dockerfile.
func (c clone) addBaseImage(ctx context.Context, dockerfile string, image v1.Image, instructions ...string) {
	GinkgoHelper()
	source := byDigest(registry.Address+"/base", image)
	registry.Push(ctx, source, image)
	name := baseImageName.FindSubmatch(readFile(filepath.Join(c.dir, dockerfile)))[1]
	c.run(ctx, `"$CONTAINER_TOOL" pull `+source)
	c.run(ctx, fmt.Sprintf("\"$CONTAINER_TOOL\" build -t %s -f - . <<'END'\nFROM %s\n%s\nEND", name, source, strings.Join(instructions, "\n")))
}
