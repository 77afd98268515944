/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The peer service that reports this node's member UUID. A response confirms that the node has stored that UUID on its
 * disk.
 */
public final class IdentityService implements PeerService {
    public static final String NAME = "identity";

    private final Supplier<Optional<UUID>> member;

    public IdentityService(Supplier<Optional<UUID>> member) {
        this.member = member;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletableFuture<byte[]> call(byte[] request) {
        return member.get()
                .map(uuid -> CompletableFuture.completedFuture(uuid.toString().getBytes(UTF_8)))
                .orElseGet(() -> CompletableFuture.failedFuture(new PeerRejectedException(
                        "this node has no identity yet: start it, or wait a moment until it has stored its "
                                + "cluster member UUID")));
    }
}
