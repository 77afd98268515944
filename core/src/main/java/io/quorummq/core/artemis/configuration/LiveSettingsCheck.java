/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.message.selector.SelectorDepthLimit;
import io.quorummq.core.artemis.message.selector.SelectorRewriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.server.transformer.Transformer;

/**
 * Finds the errors that would keep this node from using the live settings of a document, with this node's placeholder
 * values, classes and remaining configuration. It is stricter than a start, which skips many invalid declarations.
 */
public final class LiveSettingsCheck {
    private static final Pattern UNCLOSED_PLACEHOLDER = Pattern.compile("\\$\\{[^}]*$");
    private static final Pattern PLACEHOLDER_WITHOUT_DEFAULT = Pattern.compile("\\$\\{[^:}]*\\}");
    private static final Pattern OVERRIDING_PROPERTY = Pattern.compile(
            "(?m)^(addressSettings|addressesSettings|securityRoles|(address|divert|bridge)Configurations)\\.");

    private final BrokerConfiguration running;
    private final List<String> faults = new ArrayList<>();
    private final List<String> writtenFilters = new ArrayList<>();

    private LiveSettingsCheck(BrokerConfiguration running) {
        this.running = running;
    }

    /**
     * Returns one line per error. {@link BrokerDocument#locate} adds the locations in the original file.
     *
     * @param running the configuration that this node read at startup
     * @param text the {@linkplain BrokerDocument#text() text} of a whole document or of its live settings
     */
    public static List<String> faults(BrokerConfiguration running, String text) {
        var check = new LiveSettingsCheck(running);
        try {
            check.run(text);
        } catch (ConfigurationException e) {
            check.faults.add(String.valueOf(e.getMessage()));
        }
        return List.copyOf(check.faults);
    }

    /**
     * Checks that this node still has the placeholder values and classes of settings that were valid when they were
     * applied. Artemis would use an empty string for a missing value, which could drop a security setting.
     *
     * @throws ConfigurationException if any is missing
     */
    public static void requireDependencies(BrokerConfiguration running, AppliedSettings applied) {
        var placeholders = new Placeholders(running.home());
        var values = placeholdersWithoutValue(applied.xml(), placeholders).stream()
                .map(placeholder -> "placeholder " + placeholder + " has no value");
        var classes = transformerClasses(BrokerDocument.parse(applied.xml()).core()).stream()
                .map(className -> placeholders.fill(className.text()))
                .filter(name -> !name.isEmpty() && loadClass(running, name).isEmpty())
                .map(name -> "class " + name + " was not found");
        var missing = Stream.concat(values, classes).distinct().toList();
        if (!missing.isEmpty()) {
            throw new ConfigurationException("this node cannot use " + applied + ": " + String.join(", ", missing));
        }
    }

    /** Returns a warning if {@code broker.properties} can override applied settings on this node. */
    public static Optional<String> overrideWarning(BrokerConfiguration running) {
        return OVERRIDING_PROPERTY.matcher(running.clusterWideProperties()).find()
                ? Optional.of("the addresses, permissions, diverts or bridges in " + BrokerProperties.FILE
                        + " override the applied ones")
                : Optional.empty();
    }

    /** Runs the stages in order, each of which needs the previous ones to have passed. */
    private void run(String text) {
        var written = BrokerDocument.parse(text);
        written.core().descendants("filter").forEach(filter -> writtenFilters.add(filter.attribute("string")));
        checkPlaceholders(written);
        if (!faults.isEmpty()) {
            return;
        }
        var submitted = BrokerDocument.parse(new Placeholders(running.home()).fill(text));
        BrokerXml.of(submitted, running.file()).faults().forEach(fault -> faults.add(fault.toString()));
        if (submitted.hasSecurityPlugin() != running.hasSecurityPlugin()) {
            faults.add("<security-setting-plugin> cannot be added or removed while the nodes run: change broker.xml"
                    + " on every node and restart the nodes first");
        }
        if (!faults.isEmpty()) {
            return;
        }
        var check = running.checkWith(submitted);
        faults.addAll(check.faults());
        if (faults.isEmpty()) {
            check.remainder()
                    .ifPresent(
                            usable -> checkDeclarations(submitted.liveSettings().core(), usable.artemis()));
        }
    }

    private void checkPlaceholders(BrokerDocument document) {
        for (var line : document.root().lines()) {
            if (UNCLOSED_PLACEHOLDER.matcher(line.text()).find()) {
                faults.add(line.location() + ": a placeholder has no closing brace; allowed: ${name} or"
                        + " ${name:default}");
            }
        }
        var placeholders = new Placeholders(running.home());
        for (var line : document.liveSettings().root().lines()) {
            if (line.text().contains(SecretMask.MASK)) {
                faults.add(line.location() + ": a password is hidden as " + SecretMask.MASK
                        + "; enter it, or use the output of 'quorummq config show --with-secrets'");
            }
            placeholdersWithoutValue(line.text(), placeholders)
                    .forEach(placeholder -> faults.add(line.location() + ": placeholder " + placeholder
                            + " has no value in the node's system properties or environment; set it and restart the"
                            + " node, or write ${name:default}"));
        }
    }

    private static List<String> placeholdersWithoutValue(String text, Placeholders placeholders) {
        return PLACEHOLDER_WITHOUT_DEFAULT
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .filter(placeholder -> placeholders.fill(placeholder).isEmpty())
                .toList();
    }

    private void checkDeclarations(XmlElement live, Configuration configuration) {
        for (var kind : List.of("address-setting", "security-setting", "divert", "bridge")) {
            var labels = new HashSet<String>();
            for (var entry : live.descendants(kind)) {
                require(labels.add(entry.label()), entry, entry.label() + " is declared twice");
                if (entry.attributes().containsKey("match")) {
                    checkMatch(entry, configuration);
                }
                entry.child("filter").ifPresent(filter -> checkFilter(filter, false));
            }
        }
        for (var queue : live.descendants("queue")) {
            queue.child("filter").ifPresent(filter -> checkFilter(filter, true));
        }
        for (var kind : List.of("address", "queue", "divert")) {
            for (var named : live.descendants(kind)) {
                require(
                        InternalQueues.of(SimpleString.of(named.attribute("name")))
                                .isEmpty(),
                        named,
                        named.label() + " has a name that is reserved for the broker's internal queues");
            }
        }
        for (var permission : live.descendants("permission")) {
            SecurityReview.unknownPermission(permission.attribute("type"))
                    .ifPresent(text -> require(false, permission, text));
        }
        transformerClasses(live).forEach(this::checkTransformer);
        checkBridgeTargets(live, configuration);
    }

    private void checkMatch(XmlElement setting, Configuration configuration) {
        var match = setting.attribute("match");
        require(!match.isEmpty(), setting, "match is empty; allowed: an address or pattern");
        SecurityReview.invalidMatch(setting.name(), match, configuration)
                .ifPresent(mistake -> require(false, setting, mistake));
    }

    private void checkFilter(XmlElement filter, boolean isOfQueue) {
        var selector = filter.attribute("string");
        if (SelectorDepthLimit.isTooDeep(selector)) {
            require(
                    false,
                    filter,
                    "the filter is nested too deeply; allowed: up to " + SelectorDepthLimit.LEVELS_MAX + " levels");
            return;
        }
        try {
            FilterImpl.createFilter(isOfQueue ? SelectorRewriter.quoted(selector) : selector);
        } catch (ActiveMQException e) {
            require(false, filter, "filter '" + asWritten(filter) + "' is invalid; allowed: a message selector");
        }
    }

    /** Returns the filter with its placeholders, whose values may be secret. */
    private String asWritten(XmlElement filter) {
        return writtenFilters.stream()
                .filter(text -> new Placeholders(running.home()).fill(text).equals(filter.attribute("string")))
                .findFirst()
                .orElse("");
    }

    private static List<XmlElement> transformerClasses(XmlElement live) {
        return Stream.concat(
                        live.descendants("transformer-class-name").stream(),
                        live.descendants("transformer").stream()
                                .flatMap(transformer -> transformer.child("class-name").stream()))
                .toList();
    }

    private static Optional<Class<?>> loadClass(BrokerConfiguration running, String name) {
        try {
            return Optional.of(running.extensions().loadExtension(name));
        } catch (ClassNotFoundException | LinkageError e) {
            return Optional.empty();
        }
    }

    private void checkTransformer(XmlElement className) {
        var type = loadClass(running, className.text());
        if (type.isPresent()) {
            require(
                    Transformer.class.isAssignableFrom(type.get()),
                    className,
                    "class " + className.text() + " does not implement " + Transformer.class.getName());
        } else {
            require(
                    false,
                    className,
                    "class " + className.text()
                            + " was not found; put its jar into lib/ in the instance directory and restart the node");
        }
    }

    private void checkBridgeTargets(XmlElement live, Configuration configuration) {
        for (var reference : live.descendants("connector-ref")) {
            require(
                    configuration.getConnectorConfigurations().containsKey(reference.text()),
                    reference,
                    "connector " + reference.text() + " is not declared in <connectors>");
        }
        for (var reference : live.descendants("discovery-group-ref")) {
            var group = reference.attribute("discovery-group-name");
            require(
                    configuration.getDiscoveryGroupConfigurations().containsKey(group),
                    reference,
                    "discovery group " + group + " is not in the broker.xml that the node was started with");
        }
    }

    private void require(boolean holds, XmlElement element, String fault) {
        if (!holds) {
            faults.add(element.location() + ": " + fault);
        }
    }
}
