// SPDX-License-Identifier: Apache-2.0

package luckperms

import (
	"github.com/prometheus/client_golang/prometheus"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

var stateLabels = map[agentv1alpha1.LuckPermsState]string{
	agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_CONNECTED:      "connected",
	agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_NO_EVENTS:      "no_events",
	agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_UNREACHABLE:    "unreachable",
	agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_KEY_REFUSED:    "key_refused",
	agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_SECRET_INVALID: "secret_invalid",
}

// Metrics are the Prometheus metrics of a Client.
type Metrics struct {
	state              *prometheus.GaugeVec
	answered, failed   prometheus.Counter
	unanswered, events prometheus.Counter
}

// NewMetrics registers the metrics with the value 0.
func NewMetrics(registry prometheus.Registerer) *Metrics {
	requests := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "spawnery_proxy_luckperms_requests_total", Help: "Requests to the REST API of LuckPerms, by outcome.",
	}, []string{"outcome"})
	m := &Metrics{
		state: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "spawnery_proxy_luckperms_state", Help: "State of the connection to LuckPerms: 1 for the current state, otherwise 0. All states " +
				"are 0 if LuckPerms is not configured.",
		}, []string{"state"}),
		answered: requests.WithLabelValues("answered"), failed: requests.WithLabelValues("failed"),
		unanswered: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "spawnery_proxy_luckperms_unanswered_total", Help: "Permission lookups in LuckPerms that failed or timed out.",
		}),
		events: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "spawnery_proxy_luckperms_events_total", Help: "Changes that LuckPerms has announced.",
		}),
	}
	m.setState(agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_UNSPECIFIED)
	registry.MustRegister(m.state, requests, m.unanswered, m.events)
	return m
}

func (m *Metrics) setState(current agentv1alpha1.LuckPermsState) {
	for state, label := range stateLabels {
		value := 0.0
		if state == current {
			value = 1
		}
		m.state.WithLabelValues(label).Set(value)
	}
}

func (m *Metrics) countRequest(err error) {
	if err == nil {
		m.answered.Inc()
	} else {
		m.failed.Inc()
	}
}
