/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;

/**
 * Lists the public interface of the product, one line per command option, public method or enum constant. This class must be able to
 * run with the JAR files of any version.
 */
final class PublicInterface {
    /** The classes that configuration files or user programs refer to by name. */
    private static final List<String> CLASSES = List.of(
            "io.quorummq.core.artemis.QueuePlugin",
            "io.quorummq.core.artemis.LoginPlugin",
            "io.quorummq.node.backup.BackupPlugin",
            "io.quorummq.replication.ReplicationPlugin",
            "io.quorummq.rest.CmqBridge",
            "io.quorummq.admin.AdminPlugin",
            "io.quorummq.jms.QuorumMqConnectionFactory",
            "io.quorummq.jms.CmqDelay",
            "io.quorummq.jms.CmqTags",
            "io.quorummq.jms.jndi.QuorumMqInitialContextFactory",
            "io.quorummq.plugin.BrokerEvent",
            "io.quorummq.plugin.BrokerEvent$Type",
            "io.quorummq.plugin.BrokerEventListener",
            "io.quorummq.plugin.BrokerPlugin",
            "io.quorummq.plugin.IncomingMessage",
            "io.quorummq.plugin.MessagePolicy",
            "io.quorummq.plugin.MessageRejectedException",
            "io.quorummq.plugin.PluginContext",
            "io.quorummq.plugins.EventLogWriter",
            "io.quorummq.plugins.JsonSchemaPolicy");

    private PublicInterface() {}

    /** Prints the public interface of the version whose JAR files are on the class path. */
    public static void main(String[] arguments) throws ReflectiveOperationException {
        lines().forEach(System.out::println);
    }

    static List<String> lines() throws ReflectiveOperationException {
        var lines = new ArrayList<>(options("quorummq", commandLine()).toList());
        for (var name : CLASSES) {
            if (PublicInterface.class.getResource("/" + name.replace('.', '/') + ".class") != null) {
                lines.add("class " + name);
                var type = Class.forName(name);
                methods(type).forEach(lines::add);
                Stream.of(type.getFields())
                        .filter(Field::isEnumConstant)
                        .forEach(constant -> lines.add(constant.toString()));
            }
        }
        return lines;
    }

    /**
     * Returns the parser with all commands. Reflection is needed because the method is package-private in the old
     * release.
     */
    static CommandLine commandLine() throws ReflectiveOperationException {
        var main = Class.forName("io.quorummq.Main").getDeclaredMethod("commandLine");
        main.setAccessible(true);
        return (CommandLine) main.invoke(null);
    }

    static Stream<String> options(String words, CommandLine command) {
        var spec = command.getCommandSpec();
        var own = Stream.concat(
                spec.options().stream()
                        .filter(option -> !option.usageHelp() && !option.versionHelp())
                        .flatMap(option -> Stream.of(option.names()).map(name -> name + values(option))),
                spec.positionalParameters().stream().map(parameter -> parameter.paramLabel() + values(parameter)));
        return Stream.concat(
                own.map(each -> words + " " + each).sorted(),
                command.getSubcommands().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .flatMap(sub -> options(words + " " + sub.getKey(), sub.getValue())));
    }

    private static String values(ArgSpec argument) {
        return argument.arity().max() == 0 ? "" : "=";
    }

    private static Stream<String> methods(Class<?> type) {
        return Stream.concat(Arrays.stream(type.getDeclaredConstructors()), Arrays.stream(type.getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .map(Executable::toGenericString)
                .sorted();
    }
}
