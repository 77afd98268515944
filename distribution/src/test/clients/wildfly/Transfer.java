/* SPDX-License-Identifier: Apache-2.0 */
package ledger;

import jakarta.ejb.EJBException;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.transaction.TransactionManager;
import javax.naming.InitialContext;

/** Sends the body of a message to a queue of another broker, in the transaction that received it. */
record Transfer(String factory, String queue) {
    void send(Message message) {
        try (var context = Transfer.<ConnectionFactory>lookUp(factory).createContext()) {
            context.createProducer().send(Transfer.<Queue>lookUp(queue), message.getBody(String.class));
            TransactionManager manager = InitialContext.doLookup("java:/TransactionManager");
            Pause.enlistIfRequested(queue, manager.getTransaction());
        } catch (Exception e) {
            throw new EJBException(e);
        }
    }

    private static <T> T lookUp(String name) throws Exception {
        return InitialContext.doLookup("java:/jms/" + name);
    }
}
