/* SPDX-License-Identifier: Apache-2.0 */

import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.JsonCodec;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.jar.JarFile;
import org.jspecify.annotations.Nullable;

/**
 * Writes node-commands.txt from the command declarations of a release, and replaces each sample in
 * command-responses.txt with the release's own encoding of it. ReleasedCommandsTest reads both files.
 */
final class NodeCommands {
    /** Takes the directory of the recording. */
    public static void main(String[] arguments) throws Exception {
        var release = Path.of(arguments[0]);
        var commands = declaredIn(release.resolve("installation/lib"));
        var rows = new ArrayList<>(List.of("# name | target | required arguments | optional arguments"));
        commands.values().forEach(command -> rows.add(row(command)));
        Files.write(release.resolve("node-commands.txt"), rows);

        var responses = release.resolve("command-responses.txt");
        var lines = Files.readAllLines(responses);
        lines.replaceAll(line -> line.startsWith("#") ? line : encoded(line, commands));
        Files.write(responses, lines);
    }

    private static Map<String, CommandType<?, ?>> declaredIn(Path lib) throws Exception {
        var commands = new TreeMap<String, CommandType<?, ?>>();
        for (var name : classNames(lib)) {
            for (var field : ClassLoader.getSystemClassLoader().loadClass(name).getDeclaredFields()) {
                if (field.getType() == CommandType.class && Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    var command = (CommandType<?, ?>) field.get(null);
                    commands.put(command.name(), command);
                }
            }
        }
        return commands;
    }

    private static List<String> classNames(Path lib) throws Exception {
        var names = new ArrayList<String>();
        try (var jars = Files.newDirectoryStream(lib, "{control-plane,node}-*.jar")) {
            for (var jar : jars) {
                try (var file = new JarFile(jar.toFile())) {
                    file.stream()
                            .map(entry -> entry.getName().replace('/', '.'))
                            .filter(name -> name.endsWith(".class"))
                            .forEach(name -> names.add(name.substring(0, name.lastIndexOf('.'))));
                }
            }
        }
        return names;
    }

    private static String row(CommandType<?, ?> command) {
        var required = new StringJoiner(" ");
        var optional = new StringJoiner(" ");
        for (var component : command.request().getRecordComponents()) {
            var isOptional = component.getType() == boolean.class
                    || component.getAnnotatedType().isAnnotationPresent(Nullable.class);
            (isOptional ? optional : required).add(argument(component));
        }
        return "%-25s | %-17s | %s | %s".formatted(command.name(), command.target(), required, optional).strip();
    }

    private static String argument(RecordComponent component) {
        var name = component.getName().replaceFirst("^is(?=[A-Z])", "");
        var type = component.getType();
        var value = switch (type.getSimpleName()) {
            case "boolean", "Boolean" -> "=true";
            case "int", "Integer", "long", "Long" -> "=1";
            case "UUID" -> "=00000000-0000-0000-0000-000000000001";
            case "NodeAddress" -> "=h:1";
            default -> type.isEnum() ? "=" + type.getEnumConstants()[0] : "";
        };
        return Character.toLowerCase(name.charAt(0)) + name.substring(1) + value;
    }

    private static String encoded(String line, Map<String, CommandType<?, ?>> commands) {
        var cells = line.split(" \\| ", 2);
        return cells[0] + " | " + JsonCodec.text(JsonCodec.parse(cells[1], commands.get(cells[0]).response()));
    }
}
