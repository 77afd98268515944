/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.gateway.login.AcceptorLogins;
import io.quorummq.core.artemis.tls.AcceptorTls;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptorFactory;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.utils.ConfigurationHelper;

/** The options of one acceptor in {@code broker.xml} that concern the gateway, with Artemis' defaults. */
public final class AcceptorSettings {
    private static final int SYSTEM_DEFAULT = -1;

    private final TransportConfiguration acceptor;
    private final Optional<AcceptorTls> tls;
    private final Optional<TrustedProxies> proxies;
    private final Optional<RedirectAddress> redirectAddress;
    private final AcceptorLogins logins;
    private final boolean isNoDelay;
    private final int sendBufferBytes;
    private final int receiveBufferBytes;
    private final WriteBufferWaterMark waterMark;

    public AcceptorSettings(TransportConfiguration acceptor, AcceptorLogins logins) {
        this.acceptor = acceptor;
        this.logins = logins;
        tls = AcceptorTls.of(acceptor);
        proxies = TrustedProxies.of(acceptor);
        redirectAddress = RedirectAddress.of(acceptor);
        isNoDelay = flag(acceptor, TransportConstants.TCP_NODELAY_PROPNAME, TransportConstants.DEFAULT_TCP_NODELAY);
        sendBufferBytes =
                number(TransportConstants.TCP_SENDBUFFER_SIZE_PROPNAME, TransportConstants.DEFAULT_TCP_SENDBUFFER_SIZE);
        receiveBufferBytes = number(
                TransportConstants.TCP_RECEIVEBUFFER_SIZE_PROPNAME, TransportConstants.DEFAULT_TCP_RECEIVEBUFFER_SIZE);
        waterMark = readWaterMark();
    }

    private WriteBufferWaterMark readWaterMark() {
        var low = number(
                TransportConstants.WRITE_BUFFER_LOW_WATER_MARK_PROPNAME,
                TransportConstants.DEFAULT_WRITE_BUFFER_LOW_WATER_MARK);
        var high = number(
                TransportConstants.WRITE_BUFFER_HIGH_WATER_MARK_PROPNAME,
                TransportConstants.DEFAULT_WRITE_BUFFER_HIGH_WATER_MARK);
        try {
            return new WriteBufferWaterMark(
                    low == SYSTEM_DEFAULT ? WriteBufferWaterMark.DEFAULT.low() : low,
                    high == SYSTEM_DEFAULT ? WriteBufferWaterMark.DEFAULT.high() : high);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(
                    "acceptor '" + name() + "': writeBufferLowWaterMark is " + low + " and writeBufferHighWaterMark is "
                            + high + "; allowed: a low mark from 0 to the high mark",
                    e);
        }
    }

    /** Returns whether Artemis would bind a TCP port for the acceptor. */
    public static boolean listensOnTcp(TransportConfiguration acceptor) {
        return NettyAcceptorFactory.class.getName().equals(acceptor.getFactoryClassName())
                && !flag(acceptor, TransportConstants.USE_INVM_PROP_NAME, false)
                && !flag(acceptor, TransportConstants.HTTP_UPGRADE_ENABLED_PROP_NAME, false);
    }

    public String name() {
        return String.valueOf(acceptor.getName());
    }

    public List<String> hosts() {
        return List.of(TransportConfiguration.splitHosts(ConfigurationHelper.getStringProperty(
                TransportConstants.HOST_PROP_NAME, TransportConstants.DEFAULT_HOST, acceptor.getParams())));
    }

    PortListener.Endpoint endpoint() {
        return new PortListener.Endpoint(
                "acceptor '" + name() + "'",
                hosts(),
                number(TransportConstants.PORT_PROP_NAME, TransportConstants.DEFAULT_PORT),
                number(TransportConstants.BACKLOG_PROP_NAME, SYSTEM_DEFAULT));
    }

    /** Returns whether the acceptor expects neither TLS nor a PROXY header. */
    boolean isPlain() {
        return tls.isEmpty() && proxies.isEmpty();
    }

    boolean allowsEpoll() {
        return flag(acceptor, TransportConstants.USE_EPOLL_PROP_NAME, TransportConstants.DEFAULT_USE_EPOLL);
    }

    /** Returns whether every engine starts the acceptor, without waiting for an operator or a lock. */
    boolean startsAutomatically() {
        return flag(acceptor, TransportConstants.AUTO_START, TransportConstants.DEFAULT_AUTO_START)
                && acceptor.getLockCoordinator() == null;
    }

    public AcceptorLogins logins() {
        return logins;
    }

    public Optional<AcceptorTls> tls() {
        return tls;
    }

    /** Returns the sources that must send a PROXY header, or empty if the PROXY protocol is not enabled. */
    Optional<TrustedProxies> proxies() {
        return proxies;
    }

    public Optional<RedirectAddress> redirectAddress() {
        return redirectAddress;
    }

    /** Applies the socket options to the connection of a client. */
    void configure(Channel channel) {
        configureBuffers(channel);
        channel.config().setOption(ChannelOption.TCP_NODELAY, isNoDelay);
        channel.config().setOption(ChannelOption.SO_REUSEADDR, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    }

    void configureBuffers(Channel channel) {
        var config = channel.config();
        if (sendBufferBytes != SYSTEM_DEFAULT) {
            config.setOption(ChannelOption.SO_SNDBUF, sendBufferBytes);
        }
        if (receiveBufferBytes != SYSTEM_DEFAULT) {
            config.setOption(ChannelOption.SO_RCVBUF, receiveBufferBytes);
        }
        config.setWriteBufferWaterMark(waterMark);
    }

    private int number(String option, int defaultValue) {
        return ConfigurationHelper.getIntProperty(option, defaultValue, acceptor.getParams());
    }

    private static boolean flag(TransportConfiguration acceptor, String option, boolean defaultValue) {
        return ConfigurationHelper.getBooleanProperty(option, defaultValue, acceptor.getParams());
    }
}
