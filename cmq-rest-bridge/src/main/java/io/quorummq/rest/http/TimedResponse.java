/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.rest.transport.CmqEndPoint;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Scheduler;

/** A response that is sent in a single write. A client that reads a large response too slowly is disconnected. */
final class TimedResponse extends Response.Wrapper {
    private static final int SMALL_BYTES = 1 << 16;

    private final Scheduler scheduler;
    private final long millisPerMegabyte;

    TimedResponse(Request request, Response response, Scheduler scheduler, long millisPerMegabyte) {
        super(request, response);
        this.scheduler = scheduler;
        this.millisPerMegabyte = millisPerMegabyte;
    }

    @Override
    public void write(boolean last, ByteBuffer content, Callback callback) {
        var endPoint = CmqEndPoint.of(
                getRequest().getConnectionMetaData().getConnection().getEndPoint());
        var counted = Callback.from(endPoint.addResponse(content.remaining(), true), callback);
        if (content.remaining() <= SMALL_BYTES) {
            super.write(last, content, counted);
            return;
        }

        var timeout = scheduler.schedule(
                () -> endPoint.close(new TimeoutException("the client did not read the response in time")),
                millisPerMegabyte * (1 + content.remaining() / 1_000_000),
                TimeUnit.MILLISECONDS);
        super.write(last, content, Callback.from(counted, timeout::cancel));
    }
}
