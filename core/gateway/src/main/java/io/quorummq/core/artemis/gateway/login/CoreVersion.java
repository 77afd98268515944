/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import java.util.stream.IntStream;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.version.Version;
import org.apache.activemq.artemis.core.version.impl.VersionImpl;
import org.apache.activemq.artemis.utils.VersionLoader;

/** The version of the core protocol that gateways and engines announce to clients. */
public final class CoreVersion {
    /**
     * A client restores its sessions with the number that it was told, and release 0.5.0 rejects a higher one. The next
     * number adds only AMQP records that 0.5.0 cannot read. Every version that Artemis accepts is still accepted.
     */
    public static final Version ANNOUNCED = withNumber(VersionLoader.getVersion(), PacketImpl.ARTEMIS_2_37_0_VERSION);

    private CoreVersion() {}

    private static Version withNumber(Version artemis, int number) {
        return new VersionImpl(
                artemis.getVersionName(),
                artemis.getMajorVersion(),
                artemis.getMinorVersion(),
                artemis.getMicroVersion(),
                number,
                IntStream.rangeClosed(0, artemis.getIncrementingVersion())
                        .filter(artemis::isCompatible)
                        .toArray());
    }
}
