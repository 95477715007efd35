// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"strings"
)

// object is a part of Grafana's dashboard model. The fields and their values follow the packages
// dashboard, stat, timeseries and prometheus of github.com/grafana/grafana-foundation-sdk/go v0.0.22.
type object = map[string]any

const (
	gridWidth   = 24
	statHeight  = 4
	graphHeight = 8
	// refreshOnTimeRange reloads a variable's values when the time range changes.
	refreshOnTimeRange = 2
	tag                = "spawnery"
)

var dataSource = object{"type": "prometheus", "uid": "${datasource}"}

func (d dashboard) model(uid string) object {
	variables := []object{{"type": "datasource", "name": "datasource", "label": "Data source", "query": "prometheus"}}
	for _, v := range d.Variables {
		variables = append(variables, v.model())
	}
	return object{
		"uid": uid, "title": d.Title, "description": d.Description, "tags": []string{tag},
		"schemaVersion": 39, "editable": false, "graphTooltip": 1,
		"time": object{"from": "now-6h", "to": "now"}, "refresh": "1m",
		"annotations": object{}, "templating": object{"list": variables}, "panels": d.panels(),
		// The variable group has another meaning on each dashboard, so links pass no variables.
		"links": []object{{
			"type": "dashboards", "title": "Spawnery", "tags": []string{tag}, "icon": "dashboard", "tooltip": "",
			"keepTime": true, "includeVars": false, "asDropdown": false, "targetBlank": false,
		}},
	}
}

func (v variable) model() object {
	model := object{
		"type": "query", "name": v.Name, "label": v.Label, "datasource": dataSource, "refresh": refreshOnTimeRange, "sort": 1,
		"query": fmt.Sprintf("label_values(%s, %s)", v.From, cmp.Or(v.SourceLabel, v.Name)),
	}
	if v.Multi {
		model["multi"], model["includeAll"], model["allValue"] = true, true, ".+"
		model["current"] = object{"text": "All", "value": "$__all"}
	}
	return model
}

// panels places the rows below each other, and divides the width among the panels of a row.
func (d dashboard) panels() []object {
	var panels []object
	top := 0
	addLine := func(line []object, height int) {
		for i, model := range line {
			width := gridWidth / len(line)
			model["id"], model["gridPos"] = len(panels)+1, object{"x": i * width, "y": top, "w": width, "h": height}
			panels = append(panels, model)
		}
		if len(line) > 0 {
			top += height
		}
	}
	for _, r := range d.Rows {
		var stats, graphs []object
		for _, p := range r.Stats {
			stats = append(stats, p.stat(d.Macros))
		}
		for _, p := range r.Graphs {
			graphs = append(graphs, p.graph(d.Macros))
		}
		addLine([]object{{"type": "row", "title": r.Title, "collapsed": false, "panels": []object{}}}, 1)
		addLine(stats, statHeight)
		addLine(graphs, graphHeight)
	}
	return panels
}

// stat uses an instant query, so that it shows no old value after its series has disappeared.
func (p panel) stat(macros map[string]string) object {
	steps, colorMode := []object{{"color": "green", "value": nil}}, "none"
	if p.WarnFrom != nil {
		steps, colorMode = append(steps, object{"color": "red", "value": *p.WarnFrom}), "value"
	}
	model := p.model("stat", p.targets(macros, "instant"), object{
		"color": object{"mode": "thresholds"}, "thresholds": object{"mode": "absolute", "steps": steps},
	})
	model["options"] = object{
		"colorMode": colorMode, "graphMode": "none", "textMode": "value", "justifyMode": "auto", "orientation": "auto",
		"wideLayout": true, "showPercentChange": false, "percentChangeColorMode": "standard",
		"reduceOptions": object{"calcs": []string{"lastNotNull"}},
	}
	return model
}

func (p panel) graph(macros map[string]string) object {
	style := object{"fillOpacity": 0, "showPoints": "auto"}
	if p.Stacked {
		style["fillOpacity"], style["stacking"] = 40, object{"mode": "normal"}
	}
	defaults := object{"min": 0, "color": object{"mode": "palette-classic"}, "custom": style}
	if p.Unit == "" {
		style["lineInterpolation"], defaults["decimals"] = "stepAfter", 0
	}
	model := p.model("timeseries", p.targets(macros, "range"), defaults)
	model["options"] = object{
		"legend":  object{"showLegend": true, "displayMode": "list", "placement": "bottom", "calcs": []string{}},
		"tooltip": object{"mode": "multi", "sort": "desc"},
	}
	return model
}

func (p panel) model(kind string, targets []object, defaults object) object {
	defaults["unit"] = cmp.Or(p.Unit, "none")
	return object{
		"type": kind, "title": p.Title, "description": p.Description, "datasource": dataSource, "targets": targets,
		"fieldConfig": object{"defaults": defaults, "overrides": []object{}},
	}
}

// targets returns the panel's queries. The mode is instant or range.
func (p panel) targets(macros map[string]string, mode string) []object {
	var targets []object
	for i, q := range p.Queries {
		for name, text := range macros {
			q.Expr = strings.ReplaceAll(q.Expr, name, text)
		}
		targets = append(targets, object{"refId": string(rune('A' + i)), "expr": q.Expr, "legendFormat": q.Legend, mode: true})
	}
	return targets
}
