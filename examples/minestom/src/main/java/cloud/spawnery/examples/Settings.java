// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.examples;

/** Reads settings from environment variables. */
final class Settings {
    private Settings() {}

    static String text(String name, String fallback) {
        String value = System.getenv(name);
        return value == null || value.isBlank() ? fallback : value.strip();
    }

    static int number(String name, int fallback, int minimum) {
        String value = text(name, Integer.toString(fallback));
        if (!value.matches("[0-9]{1,9}") || Integer.parseInt(value) < minimum) {
            throw new IllegalArgumentException(
                    "%s is \"%s\". Set it to a whole number of at least %d.".formatted(name, value, minimum));
        }
        return Integer.parseInt(value);
    }

    static String forwardingSecret() {
        String secret = text("FORWARDING_SECRET", "");
        if (secret.isEmpty()) {
            throw new IllegalArgumentException("FORWARDING_SECRET is not set."
                    + " Take it from the key \"secret\" of the Network's forwarding Secret.");
        }
        return secret;
    }
}
