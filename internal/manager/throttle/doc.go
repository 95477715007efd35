// SPDX-License-Identifier: Apache-2.0

// Package throttle keeps a busy network from flooding the API server and the controllers' workers.
// Choose by what there is too much of:
//
//	too many                                  use            effect
//	status writes of one object               Pacer          The write waits for an interval.
//	objects whose player counts change        CountPace      The Pacer's interval grows.
//	status writes of all objects together     SharedBudget   The write waits for the object's turn.
//	writes or events that can be left out     Allowance      Those above the limit are refused.
//	reconciles of one large object            Spacer         The trigger waits for an interval.
//	reconciles of many small objects          MergeWakes     The trigger waits only during a flood.
//	reconciles ahead of an urgent one         UrgencyQueue   The urgent one goes first.
//
// The reconciler asks the first four before it writes. The other three are set up with the
// controller, and drop no trigger.
package throttle
