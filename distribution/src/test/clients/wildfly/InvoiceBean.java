/* SPDX-License-Identifier: Apache-2.0 */
package ledger;

import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.MessageDriven;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import org.jboss.ejb3.annotation.ResourceAdapter;

/** Receives from QuorumMQ and sends to WildFly's broker. */
@ResourceAdapter("quorummq")
@MessageDriven(
        activationConfig = {
            @ActivationConfigProperty(propertyName = "destinationLookup", propertyValue = "java:/jms/invoices"),
            @ActivationConfigProperty(propertyName = "maxSession", propertyValue = "4")
        })
public class InvoiceBean implements MessageListener {
    @Override
    public void onMessage(Message message) {
        new Transfer("ledgerFactory", "ledger").send(message);
    }
}
