// SPDX-License-Identifier: Apache-2.0

// Package configmaps reads the favicon, the additional protocol versions and the translations that
// a user gives the proxies in ConfigMaps. The kubelet mounts the ConfigMaps and updates the files.
// Invalid content is reported and skipped.
package configmaps

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"google.golang.org/protobuf/proto"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

// reloadInterval is the interval at which the files are read. The kubelet needs up to about a
// minute to apply an edit, so a shorter interval would gain little.
const reloadInterval = 2 * time.Second

// Content is the valid content of the ConfigMaps. It is shared and must not be modified.
type Content struct {
	// Favicon is the server list icon as a data URL, or empty if there is none.
	Favicon string
	// Protocols is the built-in table of protocol versions, plus the versions from the user's
	// ConfigMap.
	Protocols *protocol.Table
	// Translations holds the network's custom messages. It is never nil.
	Translations *messages.Translations
	// Problems describes the invalid content. The number and the length of the entries are limited.
	Problems []*agentv1alpha1.ConfigProblem
}

// Reader watches the mounted files. Content may be called from any goroutine.
type Reader struct {
	dir     string
	builtIn *protocol.Table
	current atomic.Pointer[Content]

	// The results of the last reload. Only the reloading goroutine uses them.
	favicon      faviconState
	protocols    protocolState
	translations translationState
}

// New reads the ConfigMaps in the subdirectories "favicon", "protocols" and "messages" of dir. A
// missing subdirectory means that this ConfigMap is not configured. If dir is "", no ConfigMap is
// configured. The favicon is loaded later, because its key comes from the settings.
func New(dir string) (*Reader, error) {
	builtIn, err := protocol.DefaultTable()
	if err != nil {
		return nil, err
	}
	r := &Reader{dir: dir, builtIn: builtIn}
	r.reload(nil)
	return r, nil
}

// Content returns the result of the last reload. It is never nil.
func (r *Reader) Content() *Content { return r.current.Load() }

// Translator renders messages with the network's current translations.
type Translator struct {
	Reader   *Reader
	Settings func() *agentv1alpha1.ProxySettings
}

// Render implements player.Localizer.
func (t Translator) Render(locale string, text protocol.Text) protocol.Text {
	return t.Reader.Content().Translations.Render(messages.Languages{Player: locale, Fallback: t.Settings().GetFallbackLocale()}, text)
}

// Watch reloads the files periodically until ctx ends. It calls changed after each change.
func (r *Reader) Watch(ctx context.Context, clk clock.WithTicker, settings func() *agentv1alpha1.ProxySettings, changed func()) {
	log := logr.FromContextOrDiscard(ctx)
	logged := []*agentv1alpha1.ConfigProblem{}
	ticker := clk.NewTicker(reloadInterval)
	defer ticker.Stop()
	for {
		if r.reload(settings()) {
			changed()
		}
		if problems := r.Content().Problems; !sameProblems(logged, problems) {
			logged = problems
			for _, problem := range problems {
				log.Info("ignoring invalid content in a ConfigMap", "config", partName(problem.GetPart()),
					"key", problem.GetKey(), "reason", problem.GetReason())
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		}
	}
}

// reload reads the files again and reports whether anything changed.
func (r *Reader) reload(settings *agentv1alpha1.ProxySettings) bool {
	favicon := r.favicon.reload(r.dir, settings.GetFaviconKey())
	protocols := r.protocols.reload(r.dir, r.builtIn)
	translations := r.translations.reload(r.dir, settings.GetFallbackLocale())
	if r.Content() != nil && !favicon && !protocols && !translations {
		return false
	}
	r.current.Store(&Content{
		Favicon: r.favicon.url, Protocols: r.protocols.table, Translations: r.translations.table,
		Problems: truncateProblems(slices.Concat(r.favicon.problems, r.protocols.problems, r.translations.problems)),
	})
	return true
}

func sameProblems(a, b []*agentv1alpha1.ConfigProblem) bool {
	return slices.EqualFunc(a, b, func(x, y *agentv1alpha1.ConfigProblem) bool { return proto.Equal(x, y) })
}

// partName returns the name of the field in the ProxyGroup's spec.config that corresponds to part.
func partName(part agentv1alpha1.ConfigPart) string {
	switch part {
	case agentv1alpha1.ConfigPart_CONFIG_PART_FAVICON:
		return "favicon"
	case agentv1alpha1.ConfigPart_CONFIG_PART_PROTOCOLS:
		return "protocols"
	case agentv1alpha1.ConfigPart_CONFIG_PART_MESSAGES:
		return "messages"
	case agentv1alpha1.ConfigPart_CONFIG_PART_UNSPECIFIED:
	}
	return ""
}

// sortedKeys returns the keys of a map in sorted order.
func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
