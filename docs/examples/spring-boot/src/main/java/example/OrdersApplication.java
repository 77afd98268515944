package example;

import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;

@SpringBootApplication
public class OrdersApplication {
    public static void main(String[] args) {
        SpringApplication.run(OrdersApplication.class, args);
    }

    @Bean
    ApplicationRunner sendOne(JmsTemplate jms) {
        return arguments -> jms.convertAndSend("orders", "Hello from Spring Boot");
    }

    @JmsListener(destination = "orders")
    public void receive(String body) {
        System.out.println("Received: " + body);
    }
}
