// SPDX-License-Identifier: Apache-2.0

package owned

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
)

func TestNodePortsThatTheClusterChoseAreKept(t *testing.T) {
	type ports = []corev1.ServicePort
	tcp := func(name string, port, nodePort int32) corev1.ServicePort {
		return corev1.ServicePort{Name: name, Protocol: corev1.ProtocolTCP, Port: port, NodePort: nodePort}
	}
	udp := func(name string, port, nodePort int32) corev1.ServicePort {
		return corev1.ServicePort{Name: name, Protocol: corev1.ProtocolUDP, Port: port, NodePort: nodePort}
	}
	tests := map[string]struct{ existing, desired, want ports }{
		"after an edit of the number": {ports{tcp("game", 2, 30001)}, ports{tcp("game", 1, 0)}, ports{tcp("game", 1, 30001)}},
		"after an edit of the name":   {ports{tcp("mine", 1, 30001)}, ports{tcp("game", 1, 0)}, ports{tcp("game", 1, 30001)}},
		"for two protocols on one node port": {
			ports{tcp("game", 1, 30001), udp("voice", 1, 30001)}, ports{tcp("game", 1, 0), udp("voice", 1, 0)}, ports{tcp("game", 1, 30001), udp("voice", 1, 30001)},
		},
		"unless the spec names one": {ports{tcp("game", 1, 30001)}, ports{tcp("game", 1, 30002)}, ports{tcp("game", 1, 30002)}},
		"unless the spec gives it to another port": {
			ports{tcp("map", 2, 30002), tcp("game", 1, 30001)}, ports{tcp("map", 2, 0), tcp("game", 1, 30002)}, ports{tcp("map", 2, 0), tcp("game", 1, 30002)},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got := restoredPorts(test.existing, &corev1.ServiceSpec{Type: corev1.ServiceTypeNodePort, Ports: test.desired})
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("ports (-want +got):\n%s", diff)
			}
		})
	}
}
