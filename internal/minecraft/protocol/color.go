// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// RGB is a color as 0xrrggbb.
type RGB uint32

// NamedColor is one of the game's sixteen colors.
type NamedColor struct {
	Name string
	// Code follows § in legacy text.
	Code rune
	RGB  RGB
}

// NamedColors lists the colors that every version of the game knows.
var NamedColors = []NamedColor{
	{"black", '0', 0x000000},
	{"dark_blue", '1', 0x0000aa},
	{"dark_green", '2', 0x00aa00},
	{"dark_aqua", '3', 0x00aaaa},
	{"dark_red", '4', 0xaa0000},
	{"dark_purple", '5', 0xaa00aa},
	{"gold", '6', 0xffaa00},
	{"gray", '7', 0xaaaaaa},
	{"dark_gray", '8', 0x555555},
	{"blue", '9', 0x5555ff},
	{"green", 'a', 0x55ff55},
	{"aqua", 'b', 0x55ffff},
	{"red", 'c', 0xff5555},
	{"light_purple", 'd', 0xff55ff},
	{"yellow", 'e', 0xffff55},
	{"white", 'f', 0xffffff},
}

// ParseColor parses the name of a color, or #rrggbb.
func ParseColor(color string) (RGB, bool) {
	if digits, isHex := strings.CutPrefix(color, "#"); isHex {
		value, err := strconv.ParseUint(digits, 16, 32)
		return RGB(value), err == nil && len(digits) == len("rrggbb")
	}
	for _, named := range NamedColors {
		if named.Name == color {
			return named.RGB, true
		}
	}
	return 0, false
}

// String returns the color as #rrggbb.
func (c RGB) String() string { return fmt.Sprintf("#%06x", uint32(c)) }

// Nearest returns the named color that Velocity shows in place of c. It is the closest one in HSV,
// where the hue counts three times (Adventure 5.2.0, TextColor.nearestColorTo).
func (c RGB) Nearest() NamedColor {
	const hueWeight = 3
	hue, saturation, value := c.hsv()
	nearest, least := NamedColors[0], float32(math.MaxFloat32)
	for _, named := range NamedColors {
		h, s, v := named.RGB.hsv()
		turn := max(h, hue) - min(h, hue)
		if distance := square(hueWeight*min(turn, 1-turn)) + square(s-saturation) + square(v-value); distance < least {
			nearest, least = named, distance
		}
	}
	return nearest
}

// square rounds its result, so that no processor fuses it with an addition.
func square(x float32) float32 { return float32(x * x) }

// hsv returns hue, saturation and value, each between 0 and 1.
func (c RGB) hsv() (float32, float32, float32) {
	r, g, b := float32(uint8(c>>16))/255, float32(uint8(c>>8))/255, float32(uint8(c))/255
	value := max(r, g, b)
	chroma := value - min(r, g, b)
	var sixths float32
	switch {
	case chroma == 0:
		return 0, 0, value
	case value == r:
		sixths = (g - b) / chroma
	case value == g:
		sixths = 2 + (b-r)/chroma
	default:
		sixths = 4 + (r-g)/chroma
	}
	degrees := float32(sixths * 60)
	if degrees < 0 {
		degrees += 360
	}
	return degrees / 360, chroma / value, value
}

// firstRGBProtocol is the protocol of Minecraft 1.16.
const firstRGBProtocol = 735

// colorFor returns the color in a form that a client can show, or "". Status tools send a protocol
// of 0 or less if they have no version.
func colorFor(color string, protocol int32) string {
	color = decodableColor(color)
	if 0 < protocol && protocol < firstRGBProtocol {
		if rgb, ok := ParseColor(color); ok {
			return rgb.Nearest().Name
		}
	}
	return color
}
