// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.readers;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * Reads files as a game server does. Each line of input is a file's extension, a space, and its content in Base64.
 * Each line of output is a JSON object with the file's {@code value}, or with an {@code error}.
 */
public final class Readers {
    private Readers() {
    }

    /** Answers until the input ends. */
    public static void main(String[] args) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] request = line.split(" ", 2);
            JsonObject answer = new JsonObject();
            try {
                answer.add("value", describe(read(request[0], Base64.getDecoder().decode(request[1]))));
            } catch (YAMLException | JsonParseException | IllegalArgumentException e) {
                answer.addProperty("error", e.toString());
            }
            out.println(answer);
        }
    }

    private static Object read(String extension, byte[] content) throws IOException {
        String text = new String(content, StandardCharsets.UTF_8);
        return switch (extension) {
            case ".yml" -> new Yaml(new SafeConstructor(new LoaderOptions())).load(text);
            case ".json" -> new Gson().fromJson(text, Object.class);
            case ".properties" -> properties(content);
            default -> throw new IllegalStateException("no reader for " + extension);
        };
    }

    /** The game tries UTF-8, and then ISO 8859-1. */
    private static Properties properties(byte[] content) throws IOException {
        String text;
        try {
            text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString();
        } catch (CharacterCodingException e) {
            text = new String(content, StandardCharsets.ISO_8859_1);
        }
        Properties properties = new Properties();
        properties.load(new StringReader(text));
        return properties;
    }

    private static JsonElement describe(Object value) {
        if (value instanceof Map<?, ?> map) {
            JsonObject object = new JsonObject();
            map.forEach((key, inner) -> object.add(scalar(key), describe(inner)));
            return object;
        }
        if (value instanceof List<?> list) {
            JsonArray array = new JsonArray();
            list.forEach(inner -> array.add(describe(inner)));
            return array;
        }
        return new JsonPrimitive(scalar(value));
    }

    /** Text stays as it is. Everything else is named with its type, such as {@code <Boolean>true}. */
    private static String scalar(Object value) {
        if (value instanceof String text) {
            return text;
        }
        if (value == null) {
            return "<null>";
        }
        return "<" + value.getClass().getSimpleName() + ">" + (value instanceof Date date ? date.toInstant() : value);
    }
}
