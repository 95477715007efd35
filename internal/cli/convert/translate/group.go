// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// Defaults of the game, the image and the ServerGroup.
const (
	defaultMaxPlayers   = 20
	defaultGraceSeconds = 60
	// defaultIdleSeconds is that of AUTOPAUSE_TIMEOUT_EST and AUTOSTOP_TIMEOUT_EST.
	defaultIdleSeconds = 3600
	// startupSeconds leaves time to pull the image and to install a modpack.
	startupSeconds = 600
)

// group is one server on its way to a ServerGroup.
type group struct {
	*translation
	old  *setup.Server
	name string
	spec v1alpha1.ServerGroupSpec
	// settings are the game's variables, from all sources.
	settings settings
	// properties is the content of server.properties, or nil if it is unknown. hidesProperties is
	// true if it comes from a ConfigMap that the input lacks.
	properties      map[string]string
	hidesProperties bool
	// assumesOnline is true if only the world's server.properties can confirm the online mode.
	assumesOnline bool
	// losesLabels is true if the pod lacks labels of the old one.
	losesLabels bool
	// wasProxied is true if an old proxy logged the players in.
	wasProxied     bool
	hidesAddresses bool
	user           v1alpha1.ServerUser
	oldUID, oldGID int
	world          world
	// These are the keys of the new Secrets.
	passwords, repository, rcon, upstream []SecretKey
	newClaims                             []NewClaim
	// overflow holds the variables that do not fit into spec.env.
	overflow map[string]string
	// secretOverflow holds the keys of passwords that do not fit either.
	secretOverflow []SecretKey
	// doubtful names the keys of passwords that only may be secret.
	doubtful []string
	// left names what the group lacks.
	left []string
}

func (g *group) notef(format string, args ...any) {
	g.Notef("%s: %s", g.old.Name, fmt.Sprintf(format, args...))
}

func (g *group) warnf(format string, args ...any) {
	g.Warnings.Addf("%s: %s", g.old.Name, fmt.Sprintf(format, args...))
}

func (g *group) routinef(format string, args ...any) {
	g.Routine.Addf("%s: %s", g.old.Name, fmt.Sprintf(format, args...))
}

func (g *group) object() *v1alpha1.ServerGroup {
	return &v1alpha1.ServerGroup{TypeMeta: typeMeta("ServerGroup"), ObjectMeta: g.objectMeta(g.name), Spec: g.spec}
}

func (g *group) translate() error {
	game := g.old.Game()
	g.settings, g.properties = g.settingsOf(*game), g.old.Properties
	g.spec = v1alpha1.ServerGroupSpec{
		NetworkRef: v1alpha1.NetworkReference{Name: g.network}, Type: v1alpha1.GroupPersistent, Replicas: new(int32(1)),
		Image: cmp.Or(g.options.Image, game.Image), Command: game.Command, Args: game.Args,
		Resources: resourcesOf(*game), StartupDeadlineSeconds: startupOf(*game),
		ImagePullPolicy: pullPolicyOf(*game),
	}
	for _, part := range []func() error{g.checkWorkload, g.checkVersion, g.findWorld, g.sizeNewClaim, g.findUser, g.addMounts, g.chooseSoftware, g.addContainers} {
		if err := part(); err != nil {
			return err
		}
	}
	g.addVariables()
	g.fitVariables()
	g.fitSecrets()
	g.noteDoubtful()
	g.requestHeap()
	g.addSettings()
	g.addSleep()
	g.addPodSettings()
	g.keepReloads()
	if err := podspec.ValidateMounts(g.object()); err != nil {
		return fmt.Errorf("%w; copy the files of that mount into the world's directory, and remove the mount from the input", err)
	}
	if len(g.left) > 0 {
		g.routinef("left out: %s.", strings.Join(g.left, ", "))
	}
	return nil
}

func (g *group) checkWorkload() error {
	switch game := g.old.Game(); {
	case g.old.Replicas > 1:
		return fmt.Errorf("the workload has %d replicas, but convert migrates only one world per workload; set one replica in the input, "+
			"and add the claims of the other replicas to storage.existingClaims", g.old.Replicas)
	case g.spec.Image == "":
		return errors.New("the server has no image that a cluster can pull; push an image to a registry, and specify it with --image")
	case slices.ContainsFunc(slices.Concat(game.Command, game.Args), func(word string) bool { return strings.Contains(word, "lazymc") }):
		return errors.New("lazymc starts the game inside its container, which Spawnery does not support; " +
			"remove the lazymc command from the input, and add spec.sleep to the generated manifest")
	case g.old.Replicas == 0:
		g.notef("the old workload is scaled to 0, but the new group starts the server.")
	}
	return g.checkCommand(*g.old.Game())
}

// addSettings sets the fields that replace reserved variables.
func (g *group) addSettings() {
	if itzg.IsTrue(g.settings.text("EULA")) {
		g.spec.Server.AcceptEULA = new(true)
	} else {
		g.notef("the input does not accept the EULA. Unless the world's eula.txt already accepts the EULA, read https://aka.ms/MinecraftEULA and set server.acceptEula.")
	}
	if port := g.gamePort(); port != setup.GamePort {
		g.spec.Server.Port = port
	}
	if g.spec.MaxPlayers = setup.Number(g.property("MAX_PLAYERS", "max-players")); g.spec.MaxPlayers == 0 {
		g.spec.MaxPlayers = cmp.Or(setup.Number(g.settings.text("MAX_PLAYERS")), defaultMaxPlayers)
		g.routinef("maxPlayers is %d, and replaces max-players.", g.spec.MaxPlayers)
	}
	stop := int32(defaultGraceSeconds)
	if seconds := setup.Number(g.settings.text("STOP_DURATION")); seconds > 0 {
		stop = seconds + gameconfig.StopMarginSeconds
	}
	grace := max(int32(ptr.Deref(g.old.Pod.TerminationGracePeriodSeconds, 0)), stop+setup.Number(g.settings.text("STOP_SERVER_ANNOUNCE_DELAY")))
	if grace > defaultGraceSeconds {
		g.spec.TerminationGracePeriodSeconds = grace
	}
}

// startupOf gives a start at least as long as the old probes did.
func startupOf(game corev1.Container) int32 {
	const defaultPeriod, defaultFailures = 10, 3
	var seconds int32
	for _, probe := range []*corev1.Probe{game.StartupProbe, game.LivenessProbe} {
		if probe != nil {
			seconds += probe.InitialDelaySeconds + cmp.Or(probe.PeriodSeconds, defaultPeriod)*cmp.Or(probe.FailureThreshold, defaultFailures)
		}
	}
	return max(startupSeconds, seconds)
}

func (g *group) gamePort() int32 {
	return cmp.Or(setup.Number(g.property("SERVER_PORT", "server-port")), setup.GamePort)
}

func (g *group) addSleep() {
	seconds := g.old.SleepSeconds
	for _, feature := range []string{"AUTOPAUSE", "AUTOSTOP"} {
		if itzg.IsTrue(g.settings.text("ENABLE_" + feature)) {
			seconds = cmp.Or(seconds, setup.Number(g.settings.text(feature+"_TIMEOUT_EST")), defaultIdleSeconds)
		}
	}
	if seconds == 0 {
		return
	}
	if shared := g.sharedService(); shared != "" {
		g.notef("the world no longer pauses when it has no players. spec.sleep needs a proxy to wake the world, but the Service %s cannot route to both a proxy and the "+
			"pod's other ports. To let the world sleep, give the game a Service of its own, and convert again.", shared)
		return
	}
	g.spec.Sleep.AfterSeconds = seconds
	g.notef("the world stops after %d seconds without players, and a player who joins through the proxy starts it. While the world is stopped, its sidecars and additional ports are unavailable. "+
		"The first player waits until the server has started, and may have to join again. To keep the world running, remove spec.sleep.", seconds)
}

func (g *group) addPodSettings() {
	pod := g.old.Pod
	scheduling := v1alpha1.Scheduling{
		NodeSelector: pod.NodeSelector, Tolerations: pod.Tolerations, Affinity: pod.Affinity,
		TopologySpreadConstraints: pod.TopologySpreadConstraints, PriorityClassName: pod.PriorityClassName,
	}
	if len(setup.FieldsOf(scheduling)) > 0 {
		g.spec.Scheduling = &scheduling
	}
	metadata := v1alpha1.PodMetadata{Labels: map[string]v1alpha1.LabelValue{}, Annotations: g.ownAnnotations(g.old.Annotations)}
	for key, value := range g.old.Labels {
		metadata.Labels[key] = v1alpha1.LabelValue(value)
	}
	g.renameForVelero(metadata.Annotations)
	if len(metadata.Labels)+len(metadata.Annotations) > 0 {
		g.spec.PodMetadata = &metadata
	}
	if account := pod.ServiceAccountName; account != "" && account != "default" {
		g.left = append(g.left, "the ServiceAccount "+account)
	}
	if pod.DNSPolicy == corev1.DNSClusterFirst {
		pod.DNSPolicy = ""
	}
	if pod.SchedulerName == corev1.DefaultSchedulerName {
		pod.SchedulerName = ""
	}
	g.left = append(g.left, setup.FieldsOf(pod, "containers", "initContainers", "volumes", "securityContext", "imagePullSecrets",
		"nodeSelector", "tolerations", "affinity", "topologySpreadConstraints", "priorityClassName", "terminationGracePeriodSeconds",
		"serviceAccount", "serviceAccountName", "automountServiceAccountToken", "enableServiceLinks", "restartPolicy")...)
	for _, field := range setup.FieldsOf(pod.SecurityContext, restrictedFields...) {
		g.left = append(g.left, "securityContext."+field)
	}
	g.left = append(g.left, leftOf(*g.old.Game())...)
}

// ownAnnotations leaves out the annotations of tools, and those that the operator refuses or sets.
func (g *group) ownAnnotations(all map[string]string) map[string]string {
	own := setup.OwnKeys(all)
	for _, key := range slices.Sorted(maps.Keys(own)) {
		if g.HoldsPassword(own[key]) || strings.Contains(key, ".security.") || strings.HasSuffix(key, "/safe-to-evict") || key == "karpenter.sh/do-not-disrupt" {
			g.notef("the %s annotation is left out.", key)
			delete(own, key)
		}
	}
	return own
}

// restrictedFields are the fields of a security context that the operator sets itself.
var restrictedFields = []string{
	"runAsUser", "runAsGroup", "runAsNonRoot", "fsGroup", "fsGroupChangePolicy", "seccompProfile", "allowPrivilegeEscalation", "capabilities",
}

// leftOf returns the fields of a container that have no counterpart.
func leftOf(container corev1.Container, converted ...string) []string {
	left := setup.FieldsOf(container, append(converted, "name", "image", "command", "args", "env", "envFrom", "ports", "volumeMounts",
		"imagePullPolicy", "resources", "securityContext", "terminationMessagePath", "terminationMessagePolicy")...)
	for _, field := range setup.FieldsOf(container.SecurityContext, restrictedFields...) {
		left = append(left, "securityContext."+field)
	}
	for _, field := range setup.FieldsOf(container.Resources, "requests", "limits") {
		left = append(left, "resources."+field)
	}
	for _, mount := range container.VolumeMounts {
		for _, field := range setup.FieldsOf(mount, "name", "mountPath", "subPath", "subPathExpr", "readOnly") {
			left = append(left, field+" of the mount "+mount.MountPath)
		}
	}
	if security := container.SecurityContext; security != nil && security.Capabilities != nil && len(security.Capabilities.Add) > 0 {
		left = append(left, "securityContext.capabilities.add")
	}
	return left
}

func resourcesOf(container corev1.Container) *corev1.ResourceRequirements {
	if len(container.Resources.Limits)+len(container.Resources.Requests) == 0 {
		return nil
	}
	return &corev1.ResourceRequirements{Limits: container.Resources.Limits, Requests: container.Resources.Requests}
}
