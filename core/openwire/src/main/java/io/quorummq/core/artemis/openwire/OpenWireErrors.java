/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.ErrorTexts;
import javax.jms.ResourceAllocationException;
import javax.transaction.xa.XAException;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ExceptionResponse;

/** Turns exceeded limits and XA errors into the exceptions that OpenWire clients know. */
final class OpenWireErrors implements OpenWireInterceptor {
    @Override
    public boolean intercept(Command command, RemotingConnection connection) {
        if (command instanceof ExceptionResponse response && response.getException() != null) {
            translate(response);
        }
        return true;
    }

    private static void translate(ExceptionResponse response) {
        var error = response.getException();
        if ((error instanceof IllegalStateException ? error.getCause() : error) instanceof XAException xa) {
            // Only the class and the text reach the client, which looks for this marker.
            response.setException(new XAException(xa.getMessage() + " xaErrorCode:" + xa.errorCode));
        } else if (ErrorTexts.isResourceLimit(error)) {
            response.setException(new ResourceAllocationException(error.getMessage()));
        }
    }
}
