/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.quorummq.core.credential.ExternalLogins;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.credential.LoginResult;
import io.quorummq.core.thread.BackgroundTasks;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/**
 * The external logins of one client connection. Artemis authenticates on a network thread and cannot wait, so a login is
 * {@linkplain #prepare verified} before Artemis gets the frame that holds it, and the result is kept here.
 */
public final class ConnectionLogins {
    /** The number of external logins that the sessions of one core connection may use. */
    static final int LOGINS_MAX = 16;

    /** Slows down clients that reconnect without a pause while the directory is unavailable. */
    private static final Duration OUTAGE_DELAY = Duration.ofSeconds(1);

    private static final AttributeKey<ConnectionLogins> KEY = AttributeKey.valueOf(ConnectionLogins.class, "logins");

    private final Channel channel;
    private final ExternalLogins logins;
    private final List<X509Certificate> certificates;
    private final @Nullable String domain;
    private final String address;
    private final List<ExternalLogin> established = new CopyOnWriteArrayList<>();
    private volatile @Nullable Verification prepared;

    /** Confined to the channel's thread. */
    private boolean isWaiting;

    /**
     * Creates the state of a connection that has not logged in.
     *
     * @param certificates the client's verified chain, even if another node has ended its TLS connection
     * @param domain the acceptor's {@code securityDomain}, if it has one
     */
    public ConnectionLogins(
            Channel channel,
            ExternalLogins logins,
            List<X509Certificate> certificates,
            @Nullable String domain,
            String address) {
        this.channel = channel;
        this.logins = logins;
        this.certificates = certificates;
        this.domain = domain;
        this.address = address;
    }

    /** Lets the engine accept external logins on the channel. */
    public void attach() {
        channel.attr(KEY).set(this);
    }

    /** Returns null for a connection that accepts only built-in credentials. */
    static @Nullable ConnectionLogins of(@Nullable RemotingConnection connection) {
        return connection != null && connection.getTransportConnection() instanceof NettyConnection netty
                ? netty.getChannel().attr(KEY).get()
                : null;
    }

    /**
     * Has a login verified, if it is an external one. Must be called on the channel's thread.
     *
     * @param resume runs on that thread when the result has arrived, unless this method returns true or the channel closes
     * @return whether the engine may see the login now
     */
    public boolean prepare(@Nullable String user, @Nullable String password, Runnable resume) {
        var request = requestOf(user, password);
        if (isWaiting || !logins.handles(request) || find(user, password) != null || preparedFor(request) != null) {
            return true;
        }
        var result = logins.logIn(request, address);
        if (result.isDone() && !(result.join() instanceof LoginResult.Unavailable)) {
            prepared = new Verification(request, result.join());
            return true;
        }
        isWaiting = true;
        BackgroundTasks.whenDone(result, (outcome, never) -> resumeWith(new Verification(request, outcome), resume));
        return false;
    }

    private void resumeWith(Verification verification, Runnable resume) {
        if (!channel.isActive()) {
            return;
        }
        var delay = verification.result() instanceof LoginResult.Unavailable ? OUTAGE_DELAY : Duration.ZERO;
        BackgroundTasks.after(channel.eventLoop(), delay, () -> {
            isWaiting = false;
            prepared = verification;
            if (channel.isActive()) {
                resume.run();
            }
        });
    }

    LoginRequest requestOf(@Nullable String user, @Nullable String password) {
        return new LoginRequest(user, password, certificates, domain);
    }

    /** Returns the established login with this password, by the name that the client sent or by the user's ID. */
    @Nullable
    ExternalLogin find(@Nullable String user, @Nullable String password) {
        for (var login : established) {
            if (login.ownsSession(user, password)) {
                return login;
            }
        }
        for (var login : established) {
            if (login.request().equals(requestOf(user, password))) {
                return login;
            }
        }
        return null;
    }

    /**
     * Returns the result for a login without waiting, and keeps it until it is {@linkplain #take taken}. A login that was
     * not prepared is found in the cache when its client tries again.
     */
    LoginResult peek(LoginRequest request) {
        var result = preparedFor(request);
        if (result == null) {
            result = logins.logIn(request, address)
                    .getNow(new LoginResult.Unavailable("the login is still being verified"));
            prepared = new Verification(request, result);
        }
        return result;
    }

    /** Returns the result for a login. It is used only once, and the client may have delayed its use. */
    LoginResult take(LoginRequest request) {
        var result = peek(request);
        prepared = null;
        return result instanceof LoginResult.Accepted accepted ? logins.renew(request, accepted, address) : result;
    }

    private @Nullable LoginResult preparedFor(LoginRequest request) {
        var known = prepared;
        return known != null && known.request().equals(request) ? known.result() : null;
    }

    boolean isFull() {
        return established.size() >= LOGINS_MAX;
    }

    /** Records a login, and runs the action when the connection has closed. */
    void add(ExternalLogin login, Runnable onClose) {
        established.add(login);
        var _ = channel.closeFuture().addListener(closed -> onClose.run());
    }

    Optional<ExternalLogin> first() {
        return established.stream().findFirst();
    }

    private record Verification(LoginRequest request, LoginResult result) {}
}
