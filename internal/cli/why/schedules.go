// SPDX-License-Identifier: Apache-2.0

package why

// explainSchedules describes each entry of spec.scaling.schedules, with its open window and its next one.
func (g groupExplainer) explainSchedules() {
	for i := range g.group.Schedules {
		schedule := &g.group.Schedules[i]
		text := "The schedule " + schedule.Name + " asks for " + schedule.DescribeSpec() + "."
		switch {
		case schedule.OpenUntil == nil:
		case schedule.Boost == "":
			text += " The schedule's boost was ended early, and is not created again during the current time window."
		default:
			text += " The schedule's time window is open until " + g.at(schedule.OpenUntil.Time) + ", with the boost " + schedule.Boost + "."
		}
		if schedule.NextScheduleTime == nil {
			g.reason("%s The manager has not scheduled another time window.", text)
			continue
		}
		g.reason("%s The next window opens at %s.", text, g.at(schedule.NextScheduleTime.Time))
	}
}
