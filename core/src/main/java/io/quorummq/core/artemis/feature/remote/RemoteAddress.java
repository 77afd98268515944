/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;

/** What the owner of an address reports about it. */
record RemoteAddress(Set<RoutingType> routingTypes, boolean isTemporary) {
    private static final String TEMPORARY = "TEMPORARY";

    static RemoteAddress of(AddressInfo address) {
        return new RemoteAddress(address.getRoutingTypes(), address.isTemporary());
    }

    static RemoteAddress parse(String text) {
        var words = List.of(text.split(" ", -1));
        return new RemoteAddress(
                Arrays.stream(RoutingType.values())
                        .filter(type -> words.contains(type.name()))
                        .collect(Collectors.toSet()),
                words.contains(TEMPORARY));
    }

    String text() {
        return routingTypes.stream().map(RoutingType::name).collect(Collectors.joining(" "))
                + (isTemporary ? " " + TEMPORARY : "");
    }

    AddressInfo named(SimpleString name) {
        var address = new AddressInfo(name, EnumSet.noneOf(RoutingType.class)).setTemporary(isTemporary);
        routingTypes.forEach(address::addRoutingType);
        return address;
    }
}
