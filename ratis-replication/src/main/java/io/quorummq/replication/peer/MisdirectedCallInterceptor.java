/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.util.function.Predicate;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Rejects the calls that were made to the host name of another member. A container can get the IP address of a stopped
 * one while callers still remember it, and a certificate that the nodes share does not reveal the mistake.
 */
record MisdirectedCallInterceptor(Predicate<String> isHostOfAnotherMember) implements ServerInterceptor {
    /** Tells the caller that nothing was executed, and that it needs a new connection. */
    static final Status.Code CODE = Status.Code.NOT_FOUND;

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var called = call.getAuthority();
        if (called == null || !isHostOfAnotherMember.test(NodeAddress.of(called).host())) {
            return next.startCall(call, headers);
        }
        call.close(CODE.toStatus().withDescription("another node has its IP address"), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
