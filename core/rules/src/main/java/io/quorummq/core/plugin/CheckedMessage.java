/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.Accounts;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.ReservedProperties;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.plugin.IncomingMessage;
import io.quorummq.plugin.MessageRejectedException;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** A message as policies see it. It collects the properties that they set, and leaves the original unchanged. */
public final class CheckedMessage implements IncomingMessage {
    private static final Pattern NAME = Pattern.compile("[A-Za-z_$][\\w$]{0,254}");
    private static final Set<Class<?>> TYPES =
            Set.of(String.class, Boolean.class, Integer.class, Long.class, Double.class);
    private static final int ADDED_MAX = 16;
    private static final int TEXT_LENGTH_MAX = 1024;

    private final Source source;
    private final String account;
    private final String destination;
    private final Function<String, TenantName> owners;
    private Map<String, Object> added = Map.of();

    /** Reads the parts of a message on demand. */
    public interface Source {
        MessageMetadata metadata();

        byte[] body() throws MessageRejectedException;
    }

    /**
     * Creates the view of a message.
     *
     * @param owners returns the tenant that owns an address
     */
    public CheckedMessage(Source source, String account, String destination, Function<String, TenantName> owners) {
        this.source = source;
        this.account = account;
        this.destination = destination;
        this.owners = owners;
    }

    /** Returns the bytes of a body in the form of the HTTP APIs. */
    public static byte[] bytesOf(String body, boolean isBase64) {
        return isBase64 ? Base64.getDecoder().decode(body) : body.getBytes(UTF_8);
    }

    @Override
    public String tenant() {
        return owners.apply(destination).value();
    }

    @Override
    public String user() {
        return Accounts.idOf(account);
    }

    @Override
    public String destination() {
        return destination;
    }

    @Override
    public Map<String, Object> properties() throws MessageRejectedException {
        var metadata = source.metadata();
        if (metadata.omittedCount() > 0) {
            throw new MessageRejectedException(metadata.omittedCount() + " headers or properties cannot be checked;"
                    + " allowed: 1000 properties with names of up to 256 bytes, and 65536 bytes in all");
        }
        var properties = new LinkedHashMap<String, Object>();
        metadata.properties().forEach((name, value) -> properties.put(name, value.unwrapped()));
        metadata.traceparent().ifPresent(value -> properties.put(MessageMetadata.TRACEPARENT, value));
        metadata.tracestate().ifPresent(value -> properties.put(MessageMetadata.TRACESTATE, value));
        properties.putAll(added);
        return Collections.unmodifiableMap(properties);
    }

    @Override
    public byte[] body() throws MessageRejectedException {
        return source.body();
    }

    @Override
    public void setProperty(String name, Object value) {
        if (!NAME.matcher(name).matches() || ReservedProperties.contains(name)) {
            throw new IllegalArgumentException("the property name is '" + LineSanitizer.of(name, 80)
                    + "'; allowed: an identifier that starts with none of " + ReservedProperties.PREFIXES);
        }
        if (value == null
                || !TYPES.contains(value.getClass())
                || (value instanceof String text && text.length() > TEXT_LENGTH_MAX)) {
            throw new IllegalArgumentException("property " + name + " is '"
                    + LineSanitizer.of(String.valueOf(value), 80) + "'; allowed: a String of up to " + TEXT_LENGTH_MAX
                    + " characters, a Boolean, an Integer, a Long or a Double");
        }
        if (added.size() == ADDED_MAX && !added.containsKey(name)) {
            throw new IllegalArgumentException(
                    "property " + name + " is one too many; allowed: " + ADDED_MAX + " properties");
        }
        if (added.isEmpty()) {
            added = new LinkedHashMap<>();
        }
        added.put(name, value);
    }

    /** Returns the properties that the policies have set. */
    public Map<String, Object> added() {
        return added;
    }
}
