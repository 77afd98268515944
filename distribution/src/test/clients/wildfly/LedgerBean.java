/* SPDX-License-Identifier: Apache-2.0 */
package ledger;

import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.MessageDriven;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import org.jboss.ejb3.annotation.ResourceAdapter;

/** Receives from WildFly's broker and sends to QuorumMQ. */
@ResourceAdapter("ledger")
@MessageDriven(
        activationConfig = {
            @ActivationConfigProperty(propertyName = "destinationLookup", propertyValue = "java:/jms/ledger"),
            @ActivationConfigProperty(propertyName = "maxSession", propertyValue = "4")
        })
public class LedgerBean implements MessageListener {
    @Override
    public void onMessage(Message message) {
        new Transfer("quorummq", "done").send(message);
    }
}
