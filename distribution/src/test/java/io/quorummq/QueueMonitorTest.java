/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quorummq.core.artemis.queue.GateQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Finds the {@code synchronized} blocks on a queue, which ArchUnit cannot see. */
final class QueueMonitorTest {
    @Test
    void onlyItsOwnPackageTakesTheMonitorOfAQueue() throws Exception {
        var engine = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages("io.quorummq.core.artemis", "io.quorummq.replication.artemis");
        var outside = new ArrayList<String>();
        for (JavaClass type : engine) {
            if (!type.getPackageName().equals(GateQueue.class.getPackageName())) {
                methodsThatLockAQueue(type.getName()).forEach(method -> outside.add(type.getName() + "." + method));
            }
        }

        assertThat(outside).isEmpty();
    }

    @Test
    void checkFindsEveryFormOfTheBlock() throws Exception {
        assertThat(methodsThatLockAQueue(Examples.class.getName()))
                .containsExactlyInAnyOrder("field", "variable", "result", "cast");
    }

    private static List<String> methodsThatLockAQueue(String className) throws IOException, ClassNotFoundException {
        var type = new ClassNode();
        new ClassReader(className).accept(type, 0);
        var found = new ArrayList<String>();
        for (var method : type.methods) {
            for (var instruction : method.instructions) {
                if (instruction.getOpcode() == Opcodes.MONITORENTER) {
                    // The compiler emits the expression, DUP, ASTORE and MONITORENTER.
                    var lock = typeOf(instruction.getPrevious().getPrevious().getPrevious(), method);
                    if (lock.getSort() == Type.OBJECT && isQueue(lock)) {
                        found.add(method.name);
                    }
                }
            }
        }
        return found;
    }

    private static Type typeOf(AbstractInsnNode expression, MethodNode method) {
        if (expression instanceof FieldInsnNode field) {
            return Type.getType(field.desc);
        }
        if (expression instanceof MethodInsnNode call) {
            return Type.getReturnType(call.desc);
        }
        if (expression instanceof TypeInsnNode cast) {
            return Type.getObjectType(cast.desc);
        }
        var position = method.instructions.indexOf(expression);
        return method.localVariables.stream()
                .filter(variable -> expression instanceof VarInsnNode load
                        && load.var == variable.index
                        && method.instructions.indexOf(variable.start) <= position
                        && position < method.instructions.indexOf(variable.end))
                .map(variable -> Type.getType(variable.desc))
                .findAny()
                .orElseThrow(() -> new AssertionError(method.name + " locks an expression of an unknown type"));
    }

    private static boolean isQueue(Type type) throws ClassNotFoundException {
        return Queue.class.isAssignableFrom(
                Class.forName(type.getClassName(), false, QueueMonitorTest.class.getClassLoader()));
    }

    private record Examples(Queue queue, MessageReference ref, Object unknown) {
        void field() {
            synchronized (queue) {
                queue.pause();
            }
        }

        void variable(GateQueue gate) {
            synchronized (gate) {
                gate.pause();
            }
        }

        void result() {
            synchronized (ref.getQueue()) {
                queue.pause();
            }
        }

        void cast() {
            synchronized ((Queue) unknown) {
                queue.pause();
            }
        }

        void other() {
            synchronized (ref) {
                queue.pause();
            }
        }
    }
}
