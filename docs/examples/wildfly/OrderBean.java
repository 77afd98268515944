package example;

import jakarta.annotation.Resource;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.EJBException;
import jakarta.ejb.MessageDriven;
import jakarta.jms.*;

@MessageDriven(activationConfig = {
    @ActivationConfigProperty(propertyName = "destinationLookup", propertyValue = "java:/jms/orders"),
    @ActivationConfigProperty(propertyName = "maxSession", propertyValue = "4")
})
public class OrderBean implements MessageListener {
    @Resource(lookup = "java:/jms/quorummq")
    private ConnectionFactory factory;

    @Resource(lookup = "java:/jms/invoices")
    private Queue invoices;

    @Override
    public void onMessage(Message order) {
        try (var context = factory.createContext()) {
            context.createProducer().send(invoices, order.getBody(String.class));
        } catch (JMSException e) {
            throw new EJBException(e);
        }
    }
}
