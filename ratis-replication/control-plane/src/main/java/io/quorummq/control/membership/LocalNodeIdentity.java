/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.membership;

import io.quorummq.control.service.NodeService;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.consensus.RaftMember.StartupMode;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.FormationService;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.identity.IdentityResolver;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.identity.MemberIdentity;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerPort;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's identity in its cluster. The label (a name such as {@code n1}) and the endpoint are configured, whereas
 * the member UUID is determined early during startup.
 */
public final class LocalNodeIdentity implements NodeIdentity, NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(LocalNodeIdentity.class);

    private final ClusterConfiguration cluster;
    private final NodeAddress address;
    private final IdentityFiles files;
    private final PeerPort port;
    private final IdentityResolver identification;
    private volatile @Nullable MemberIdentity found;

    /**
     * Creates the identity and registers the services that respond to other nodes while they determine their own.
     *
     * @param address the endpoint of this node's peer port
     */
    public LocalNodeIdentity(
            ClusterConfiguration cluster,
            NodeAddress address,
            IdentityFiles files,
            PeerPort port,
            PeerClient peers,
            Executor threads,
            RandomGenerator random) {
        this.cluster = cluster;
        this.address = address;
        this.files = files;
        this.port = port;
        port.services().add(new FormationService(cluster, files, threads)).add(new IdentityService(this::uuid));
        identification = new IdentityResolver(cluster, files, peers, Poller.SYSTEM, random);
    }

    /** Determines this node's identity, waiting indefinitely for other nodes if necessary. */
    @Override
    public void start() throws IOException, InterruptedException {
        if (files.identity().isPresent() || cluster.others().isEmpty()) {
            found = identification.identify();
            return;
        }
        try (var listening = port.listen(address)) {
            LOG.debug("Listening at {} while determining this node's identity", listening);
            found = identification.identify();
        }
    }

    /** Returns a description of what {@link #start} is waiting for. */
    public Optional<String> waitingFor() {
        return identification.waitingFor();
    }

    @Override
    public String label() {
        return cluster.self();
    }

    @Override
    public Map<String, NodeAddress> others() {
        return cluster.others();
    }

    @Override
    public Optional<UUID> uuid() {
        return Optional.ofNullable(found).map(MemberIdentity::member);
    }

    @Override
    public Member self() {
        return member(label(), requireIdentity().member());
    }

    @Override
    public List<Member> initialMembers() {
        return requireIdentity().initialMembers().entrySet().stream()
                .filter(member ->
                        cluster.nodes().containsKey(member.getKey()) || formation() == StartupMode.FIRST_START)
                .map(member -> member(member.getKey(), member.getValue()))
                .toList();
    }

    private Member member(String label, UUID uuid) {
        var where = label.equals(label()) ? address : cluster.address(label);
        return new Member(uuid, label, where.host(), where.port());
    }

    public StartupMode formation() {
        return StartupMode.of(requireIdentity().state());
    }

    /** Records that this node's Raft vote is on disk. From then on, the node must not start without that state. */
    public void markStarted() {
        if (requireIdentity().state().mayBeginEmpty()) {
            files.write(requireIdentity().asStartedMember());
        }
    }

    private MemberIdentity requireIdentity() {
        var identity = found;
        if (identity == null) {
            throw new IllegalStateException("this node has not determined its member identity yet");
        }
        return identity;
    }
}
