// SPDX-License-Identifier: Apache-2.0

// Package savedrules defines the copy of a network's JoinRules that outlives the objects, in a ConfigMap and
// in each backup, and decides which of its rules come back.
package savedrules

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// maxStoredBytes is below the 1 MiB that a ConfigMap can hold.
	maxStoredBytes = 1_000_000
	// maxDocumentBytes limits the JSON.
	maxDocumentBytes = 64 << 20
)

// ErrDamaged means that a copy cannot be decoded.
var ErrDamaged = errors.New("the saved JoinRules are damaged")

// Document is stored as JSON, compressed with gzip. The zero value stands for a copy that does not exist.
type Document struct {
	// Origin identifies the history of a namespace's rules. It stays the same when the Network is replaced.
	Origin string `json:"origin"`
	// Network is the UID of the Network that had the rules. It is empty if they were deleted with their CRD.
	Network types.UID `json:"network"`
	// Recovered says which rules of other histories this one has taken over.
	Recovered Marks  `json:"recovered,omitempty"`
	Rules     []Rule `json:"rules"`
	// Heir is the UID of the Network that has begun to inherit the rules, or empty.
	Heir types.UID `json:"heir,omitempty"`
}

// Rule is a JoinRule without what the API server adds.
type Rule struct {
	Name string `json:"name"`
	// Created is in Unix seconds.
	Created int64 `json:"created"`
	// Command is the result of joinrules.FromCommand. Labels then lacks those that follow from the spec.
	Command     bool                  `json:"command,omitempty"`
	Labels      map[string]string     `json:"labels,omitempty"`
	Annotations map[string]string     `json:"annotations,omitempty"`
	Spec        v1alpha1.JoinRuleSpec `json:"spec"`
	// Restored is true if the Document's Heir has created the rule.
	Restored bool `json:"restored,omitempty"`
}

// Next returns the copy of the rules that a Network has now. Queue rules do not restrict access, so they are not saved.
func (d Document) Next(network types.UID, rules []v1alpha1.JoinRule) Document {
	next := Document{Origin: d.Origin, Network: network, Recovered: d.Recovered.with(rules), Rules: []Rule{}}
	if next.Origin == "" {
		next.Origin = string(network)
	}
	for i := range rules {
		if rules[i].Spec.Type != v1alpha1.JoinRuleQueue {
			next.Rules = append(next.Rules, ruleOf(&rules[i]))
		}
	}
	return next
}

func ruleOf(object *v1alpha1.JoinRule) Rule {
	rule := Rule{
		Name: object.Name, Created: object.CreationTimestamp.Unix(), Command: joinrules.FromCommand(object),
		Labels: maps.Clone(object.Labels), Annotations: maps.Clone(object.Annotations), Spec: object.Spec,
	}
	delete(rule.Annotations, AnnotationRecovered)
	if rule.Command {
		implied := commandLabels(&rule.Spec)
		maps.DeleteFunc(rule.Labels, func(key, value string) bool { return implied[key] == value })
	}
	return rule
}

func commandLabels(spec *v1alpha1.JoinRuleSpec) map[string]string {
	subject := joinrules.Subject{Kind: joinrules.Kind(spec), Group: spec.GroupRef.Name}
	if entries := joinrules.Entries(spec); len(entries) > 0 {
		subject.Entry = entries[0]
	}
	return joinrules.Labels(spec.NetworkRef.Name, subject.Label())
}

// object returns the rule for a Network. If that has another name, the rule gets another name too, because the
// old rule may still exist.
func (r Rule) object(network types.NamespacedName) v1alpha1.JoinRule {
	object := v1alpha1.JoinRule{
		Namespace: network.Namespace, Name: r.Name, Labels: map[string]string{}, Annotations: maps.Clone(r.Annotations),
		Spec: r.Spec,
	}
	if network.Name != "" && network.Name != r.Spec.NetworkRef.Name {
		object.Name, object.Spec.NetworkRef.Name = "restored-"+naming.ShortDigest(network.Name+"/"+r.Name), network.Name
	}
	if r.Command {
		object.Labels = commandLabels(&object.Spec)
	}
	maps.Copy(object.Labels, r.Labels)
	return object
}

// ConfigMap returns the stored form. It has no owner. If the rules do not fit, their reasons and
// annotations are omitted. The rules still apply to the same players.
func (d Document) ConfigMap(namespace string) (*corev1.ConfigMap, error) {
	encoded, err := d.encode()
	if err == nil && len(encoded) > maxStoredBytes {
		d.Rules = slices.Clone(d.Rules)
		for i := range d.Rules {
			d.Rules[i].Annotations, d.Rules[i].Spec.Reason = nil, ""
		}
		encoded, err = d.encode()
	}
	return &corev1.ConfigMap{
		Namespace: namespace, Name: naming.JoinRulesConfigMap, Labels: naming.ManagedLabels(),
		Data: map[string]string{job.RulesOriginFile: d.Origin}, BinaryData: map[string][]byte{job.RulesFile: encoded},
	}, err
}

func (d Document) encode() ([]byte, error) {
	var encoded bytes.Buffer
	compressor := gzip.NewWriter(&encoded)
	err := errors.Join(json.NewEncoder(compressor).Encode(d), compressor.Close())
	return encoded.Bytes(), err
}

// Decode reads job.RulesFile. Its error wraps ErrDamaged.
func Decode(encoded []byte) (Document, error) {
	var document Document
	text, err := gzip.NewReader(bytes.NewReader(encoded))
	if err == nil {
		err = json.NewDecoder(io.LimitReader(text, maxDocumentBytes)).Decode(&document)
	}
	if err != nil {
		return Document{}, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return document, nil
}

// Read returns the copy in a namespace. The reader must not be a cache.
func Read(ctx context.Context, reader client.Reader, namespace string) (Document, error) {
	var stored corev1.ConfigMap
	if err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: naming.JoinRulesConfigMap}, &stored); err != nil {
		return Document{}, client.IgnoreNotFound(err)
	}
	return Decode(stored.BinaryData[job.RulesFile])
}

// RestoredBy returns the names of the rules that a Network has already created.
func (d Document) RestoredBy(network types.UID) map[string]bool {
	names := map[string]bool{}
	for _, rule := range d.Rules {
		if rule.Restored && d.Heir == network {
			names[rule.Name] = true
		}
	}
	return names
}

// WithRestored returns the document after a Network has created more of its rules.
func (d Document) WithRestored(network types.UID, created []*v1alpha1.JoinRule) Document {
	names := d.RestoredBy(network)
	for _, rule := range created {
		names[rule.Name] = true
	}
	d.Heir, d.Rules = network, slices.Clone(d.Rules)
	for i := range d.Rules {
		d.Rules[i].Restored = names[d.Rules[i].Name]
	}
	return d
}
