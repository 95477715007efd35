// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import net.kyori.adventure.text.Component;
import net.kyori.adventure.text.TextComponent;
import net.kyori.adventure.text.format.NamedTextColor;
import net.kyori.adventure.text.format.Style;
import net.kyori.adventure.text.format.TextColor;
import net.kyori.adventure.text.format.TextDecoration;
import net.kyori.adventure.text.minimessage.MiniMessage;

/**
 * Parses texts with MiniMessage. NUL separates the texts of the input. Each line of output describes the characters
 * of one text: the code point, the color, the color for clients before 1.16, and the decorations.
 */
public final class Characters {
    private static final List<TextDecoration> DECORATIONS = List.of(TextDecoration.BOLD, TextDecoration.ITALIC,
        TextDecoration.UNDERLINED, TextDecoration.STRIKETHROUGH, TextDecoration.OBFUSCATED);

    private Characters() {
    }

    /** Answers when the input has ended. */
    public static void main(String[] args) throws IOException {
        for (String text : new String(System.in.readAllBytes(), StandardCharsets.UTF_8).split("\0")) {
            List<String> characters = new ArrayList<>();
            collect(MiniMessage.miniMessage().deserialize(text), Style.empty(), characters);
            System.out.println(String.join(";", characters));
        }
    }

    private static void collect(Component component, Style inherited, List<String> characters) {
        Style style = component.style().merge(inherited, Style.Merge.Strategy.IF_ABSENT_ON_TARGET);
        ((TextComponent) component).content().codePoints()
            .forEach(character -> characters.add(String.format("U+%04X %s", character, describe(style))));
        for (Component child : component.children()) {
            collect(child, style, characters);
        }
    }

    private static String describe(Style style) {
        StringBuilder decorations = new StringBuilder();
        for (TextDecoration decoration : DECORATIONS) {
            decorations.insert(0, style.hasDecoration(decoration) ? '1' : '0');
        }
        TextColor color = style.color();
        if (color == null) {
            return "  " + decorations;
        }
        return String.format("#%06x %s %s", color.value(), NamedTextColor.nearestTo(color), decorations);
    }
}
