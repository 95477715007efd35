// SPDX-License-Identifier: Apache-2.0

package pluginapi

// otherLabels are the labels of the other server in the fake network.
var otherLabels = map[string]string{"map": "dojo"}

// UpdateLabels implements Publisher. It does not limit the rate.
func (f *FakeAgent) UpdateLabels(changes map[string]string) error {
	return f.publish(func(p Published) (Published, error) { return p.WithLabels(changes) })
}

// AddGate implements Publisher. The fake server has no start, so it accepts a gate at any time.
func (f *FakeAgent) AddGate(name string) error {
	return f.publish(func(p Published) (Published, error) { return p.WithGate(name) })
}

// RemoveGate implements Publisher.
func (f *FakeAgent) RemoveGate(name string) error {
	return f.publish(func(p Published) (Published, error) { return p.WithoutGate(name, nil), nil })
}

func (f *FakeAgent) publish(change func(Published) (Published, error)) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	published, err := change(f.published)
	if err != nil {
		return err
	}
	f.published, f.self.Labels, f.self.ReadinessGates = published, published.Labels, published.Gates(nil)
	f.self.State, f.self.Detail = Ready, ""
	if len(f.self.ReadinessGates) > 0 {
		f.self.State, f.self.Detail = Starting, DescribeGates(f.self.ReadinessGates)
	}
	f.notify()
	return nil
}
