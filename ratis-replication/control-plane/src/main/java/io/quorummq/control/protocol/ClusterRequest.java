/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.json.Json;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A command as it is sent to the service {@value #SERVICE} of a peer port. It is one JSON object whose members are all
 * strings, such as {@code {"command": "replace", "node": "n2"}}.
 */
public record ClusterRequest(String command, Map<String, String> arguments) {
    /** The name of the peer service that handles these requests. */
    public static final String SERVICE = "cluster";

    /** The argument that describes the requester for the audit log. Any request may include it. */
    public static final String BY = "by";

    private static final String COMMAND = "command";

    /** Makes a defensive copy of the arguments. */
    public ClusterRequest {
        arguments = Map.copyOf(arguments);
    }

    /**
     * Creates a request with the string form of each component as an argument. Components that are null or false are
     * left out, because a flag is set by its presence. {@link JsonCodec} describes their names.
     */
    static ClusterRequest of(String command, Record values) {
        var arguments = new HashMap<String, String>();
        for (var component : values.getClass().getRecordComponents()) {
            var value = RecordComponents.valueOf(component, values);
            if (value != null && !Boolean.FALSE.equals(value)) {
                arguments.put(RecordComponents.memberName(component.getName()), value.toString());
            }
        }
        return new ClusterRequest(command, arguments);
    }

    /** Returns the arguments as a record, or throws {@link IllegalArgumentException} if one is missing or invalid. */
    public <Q extends Record> Q argumentsAs(Class<Q> type) {
        var members = new HashMap<String, Object>(arguments);
        for (var component : type.getRecordComponents()) {
            var name = RecordComponents.memberName(component.getName());
            if (component.getType() == boolean.class) {
                members.put(name, arguments.containsKey(name));
            } else if (!arguments.containsKey(name) && !RecordComponents.isNullable(component)) {
                throw new IllegalArgumentException(
                        "the cluster administration request '" + command + "' is missing the argument " + name);
            }
        }
        return JsonCodec.parse(Json.bytes(members), type);
    }

    /** Returns a copy of this request with an additional argument. */
    public ClusterRequest with(String name, String value) {
        var more = new HashMap<>(arguments);
        more.put(name, value);
        return new ClusterRequest(command, more);
    }

    /**
     * Parses a serialized request.
     *
     * @throws IllegalArgumentException if the bytes are not a valid request
     */
    public static ClusterRequest parse(byte[] bytes) {
        var members = Json.parse(bytes);
        if (!(members.remove(COMMAND) instanceof String command)) {
            throw new IllegalArgumentException("the JSON member " + COMMAND + " is missing or is not a string");
        }
        var arguments = new HashMap<String, String>();
        members.forEach((name, value) -> arguments.put(name, String.valueOf(value)));
        return new ClusterRequest(command, arguments);
    }

    public byte[] bytes() {
        var members = new LinkedHashMap<String, Object>();
        members.put(COMMAND, command);
        members.putAll(arguments);
        return Json.bytes(members);
    }

    /** Omits the arguments, so that secrets never appear in a log. */
    @Override
    public String toString() {
        return "ClusterRequest[" + command + "]";
    }
}
