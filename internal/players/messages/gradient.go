// SPDX-License-Identifier: Apache-2.0

package messages

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// gradient gives each character inside a tag its own color. The colors equal those of Adventure
// 5.2.0 (GradientTag, RainbowTag) only with the same precision, which the conversions in this file fix.
type gradient struct {
	colorAt func(index, length int) protocol.RGB
	// length counts all characters inside the tag, including those that have another color.
	length int
}

// parseGradient parses the arguments of <gradient>: no colors or at least two, and an optional
// phase from -1 to 1. It returns nil if they are invalid.
func parseGradient(arguments []string) *gradient {
	var stops []protocol.RGB
	var phase float64
	for i, argument := range arguments {
		if rgb, ok := protocol.ParseColor(colorName(argument)); ok {
			stops = append(stops, rgb)
			continue
		}
		var err error
		if phase, err = strconv.ParseFloat(argument, 64); err != nil || i < len(arguments)-1 {
			return nil
		}
	}
	if len(stops) == 1 || math.IsNaN(phase) || math.Abs(phase) > 1 {
		return nil
	}
	if len(stops) == 0 {
		stops = []protocol.RGB{0xffffff, 0x000000}
	}
	if phase < 0 {
		slices.Reverse(stops)
		phase++
	}
	return &gradient{colorAt: func(index, length int) protocol.RGB {
		spans := float64(len(stops) - 1)
		step := spans / float64(max(length-1, 1))
		// A phase moves the end beyond the last color, from where it continues with the first.
		position := float64(float64(index)*step) + float64(phase*spans)
		from := int(position)
		return blend(stops[from%len(stops)], stops[(from+1)%len(stops)], float32(position)-float32(from))
	}}
}

// blend returns the color at this share of the way from one color to another.
func blend(from, to protocol.RGB, share float32) protocol.RGB {
	var blended protocol.RGB
	for _, shift := range []int{16, 8, 0} {
		a, b := float32(uint8(from>>shift)), float32(uint8(to>>shift))
		blended |= protocol.RGB(math.Round(float64(a+float32(share*(b-a))))) << shift
	}
	return blended
}

// parseRainbow parses the optional argument of <rainbow>: ! to reverse it, and a phase in tenths
// of the color wheel. It returns nil if the argument is invalid.
func parseRainbow(arguments []string) *gradient {
	digits, reversed := strings.CutPrefix(strings.Join(arguments, ":"), "!")
	tenths, err := strconv.ParseUint("0"+digits, 10, 31)
	if err != nil {
		return nil
	}
	return &gradient{colorAt: func(index, length int) protocol.RGB {
		if reversed {
			index = length - 1 - index
		}
		return colorOfHue(float32(math.Mod(float64(float32(index)/float32(length))+float64(tenths)/10, 1)))
	}}
}

// colorOfHue returns the brightest color at a position between 0 and 1 on the color wheel.
func colorOfHue(hue float32) protocol.RGB {
	sixths := float32(hue * 6)
	sector := int(sixths)
	falling := 1 - (sixths - float32(sector))
	up, down := protocol.RGB((1-falling)*255), protocol.RGB(falling*255)
	return [...]protocol.RGB{
		0xff0000 | up<<8, 0x00ff00 | down<<16, 0x00ff00 | up,
		0x0000ff | down<<8, 0x0000ff | up<<16, 0xff0000 | down,
	}[min(sector, 5)]
}
