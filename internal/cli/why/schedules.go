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
			text += " Its boost was ended early, and is not created again in this window."
		default:
			text += " Its window is open until " + g.at(schedule.OpenUntil.Time) + ", with the boost " + schedule.Boost + "."
		}
		if schedule.NextScheduleTime == nil {
			g.reason("%s The manager has not scheduled a next window.", text)
			continue
		}
		g.reason("%s The next window opens at %s.", text, g.at(schedule.NextScheduleTime.Time))
	}
}
