// SPDX-License-Identifier: Apache-2.0

// Package statespace enumerates all combinations of a finite set of inputs, so that a test can
// check an invariant for all of them.
package statespace

import (
	"iter"
	"strings"
)

// Value is one choice on an axis. Set applies the choice to the input.
type Value[T any] struct {
	Name string
	Set  func(*T)
}

// Axis is one dimension of a Space. Each Point has exactly one value from each axis.
type Axis[T any] struct {
	Name   string
	Values []Value[T]
}

// Space is the Cartesian product of its axes. The axes are applied in order.
type Space[T any] []Axis[T]

// Point is a combination of one value from each axis. It is valid only during the loop iteration
// that yields it.
type Point[T any] struct {
	space  Space[T]
	choice []int
}

// String lists the choices as axis=value pairs.
func (p Point[T]) String() string {
	names := make([]string, len(p.space))
	for i, axis := range p.space {
		names[i] = axis.Name + "=" + axis.Values[p.choice[i]].Name
	}
	return strings.Join(names, " ")
}

// Size returns the number of points.
func (s Space[T]) Size() int {
	size := 1
	for _, axis := range s {
		size *= len(axis.Values)
	}
	return size
}

// Points yields each point, and a copy of start with the point's values applied.
func (s Space[T]) Points(start T) iter.Seq2[Point[T], T] {
	return func(yield func(Point[T], T) bool) {
		inputs := make([]T, len(s)+1)
		inputs[0] = start
		s.walk(0, inputs, Point[T]{space: s, choice: make([]int, len(s))}, yield)
	}
}

// walk keeps the input of each depth in inputs, so that a point costs no allocation.
func (s Space[T]) walk(depth int, inputs []T, p Point[T], yield func(Point[T], T) bool) bool {
	if depth == len(s) {
		return yield(p, inputs[depth])
	}
	for i, value := range s[depth].Values {
		inputs[depth+1] = inputs[depth]
		value.Set(&inputs[depth+1])
		p.choice[depth] = i
		if !s.walk(depth+1, inputs, p, yield) {
			return false
		}
	}
	return true
}
