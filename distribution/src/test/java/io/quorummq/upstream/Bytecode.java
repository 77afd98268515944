/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.util.Textifier;
import org.objectweb.asm.util.TraceMethodVisitor;

/** Inspects the class files on the class path without loading their classes. */
final class Bytecode {
    static final String MISSING = "missing";

    private final Map<String, Optional<ClassNode>> classes = new HashMap<>();

    /**
     * Returns a checksum of a class ({@code a.B}), of all methods with one name ({@code a.B#run}), or of a field and
     * the methods of its class that access it ({@code a.B#count}). Line numbers, the names of local variables and the
     * order of methods do not affect it.
     */
    String fingerprint(String target) {
        var names = target.split("#", 2);
        var parts = read(names[0])
                .map(type -> names.length == 1
                        ? type.methods.stream().map(Bytecode::text).toList()
                        : partsOf(type, names[1]))
                .orElse(List.of());
        if (parts.isEmpty()) {
            return MISSING;
        }
        var checksum = new CRC32();
        parts.stream().sorted().forEach(part -> checksum.update(part.getBytes(UTF_8)));
        return "%08x".formatted(checksum.getValue());
    }

    private static List<String> partsOf(ClassNode type, String member) {
        var parts = new ArrayList<String>();
        type.fields.stream()
                .filter(field -> field.name.equals(member))
                .forEach(field -> parts.add(field.access + " " + field.desc + " " + field.signature + field.value));
        type.methods.stream()
                .filter(method -> method.name.equals(member)
                        || method.name.startsWith("lambda$" + member + "$")
                        || accesses(method, type, member))
                .forEach(method -> parts.add(text(method)));
        return parts;
    }

    private static boolean accesses(MethodNode method, ClassNode owner, String name) {
        return Arrays.stream(method.instructions.toArray())
                .anyMatch(step -> step instanceof FieldInsnNode field
                        && field.owner.equals(owner.name)
                        && field.name.equals(name));
    }

    private static String text(MethodNode method) {
        var printer = new Textifier();
        method.accept(new TraceMethodVisitor(printer));
        var text = new StringWriter();
        printer.print(new PrintWriter(text));
        // The compiler numbers lambdas and anonymous classes, so an unrelated change can renumber them.
        return (method.access + " " + method.name + method.desc + text).replaceAll("\\$\\d+", "");
    }

    /**
     * Returns the upstream methods that a class or its nested classes override without calling them, as {@code
     * a.B#run}. Abstract and empty methods are omitted.
     */
    Set<String> methodsReplacedBy(String className) {
        var replaced = new TreeSet<String>();
        var outer = read(className).orElseThrow();
        var nest = new ArrayList<>(List.of(outer));
        if (outer.nestMembers != null) {
            outer.nestMembers.forEach(name -> nest.add(read(name).orElseThrow()));
        }
        for (var type : nest) {
            for (var method : type.methods) {
                if (!method.name.startsWith("<")
                        && (method.access & (Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC)) == 0
                        && !callsSuper(type, method)) {
                    upstreamImplementation(type.superName, method).ifPresent(replaced::add);
                }
            }
        }
        return replaced;
    }

    /** Searches the whole class, because the call may be in a lambda or a helper method. */
    private static boolean callsSuper(ClassNode type, MethodNode override) {
        return type.methods.stream()
                .flatMap(method -> Arrays.stream(method.instructions.toArray()))
                .anyMatch(step -> step instanceof MethodInsnNode call
                        && call.getOpcode() == Opcodes.INVOKESPECIAL
                        && call.name.equals(override.name)
                        && call.desc.equals(override.desc));
    }

    private Optional<String> upstreamImplementation(String className, MethodNode override) {
        if (!isUpstream(className) && !className.startsWith("io/quorummq/")) {
            return Optional.empty();
        }
        var type = read(className).orElseThrow();
        for (var method : type.methods) {
            if (method.name.equals(override.name) && method.desc.equals(override.desc)) {
                return isUpstream(className) && method.instructions.size() > 1
                        ? Optional.of(className.replace('/', '.') + "#" + method.name)
                        : Optional.empty();
            }
        }
        return upstreamImplementation(type.superName, override);
    }

    private static boolean isUpstream(String className) {
        return className.startsWith("org/apache/") && !className.startsWith("org/apache/ratis/thirdparty/");
    }

    private Optional<ClassNode> read(String className) {
        return classes.computeIfAbsent(className.replace('.', '/'), name -> {
            try (var bytes = Bytecode.class.getResourceAsStream("/" + name + ".class")) {
                if (bytes == null) {
                    return Optional.empty();
                }
                var type = new ClassNode();
                new ClassReader(bytes).accept(type, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
                return Optional.of(type);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
