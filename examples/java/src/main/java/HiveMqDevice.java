import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;

/** A device on HiveMQ's client and MQTT 5. It publishes each line of its input, and prints the commands it receives. */
public class HiveMqDevice {
  public static void main(String[] arguments) throws Exception {
    String user = System.getenv("MQTT_USER");
    var hosts = new ArrayList<>(List.of(System.getenv("MQTT_HOSTS").split(",")));
    Mqtt5BlockingClient client = Mqtt5Client.builder()
        .identifier(user)
        .serverHost(hosts.get(0))
        .serverPort(8883)
        .sslConfig().trustManagerFactory(Trust.inAuthority(System.getenv("MQTT_CA"))).applySslConfig()
        .simpleAuth().username(user).password(System.getenv("MQTT_PASSWORD").getBytes(UTF_8)).applySimpleAuth()
        .automaticReconnect().maxDelay(5, TimeUnit.SECONDS).applyAutomaticReconnect()
        .addDisconnectedListener(context -> {
          System.err.println("disconnected: " + context.getCause().getMessage());
          Collections.rotate(hosts, -1);
          context.getReconnector().transportConfig().serverHost(hosts.get(0)).applyTransportConfig();
        })
        .buildBlocking();

    // Queued messages arrive directly after CONNACK, so the handler is set before connecting.
    boolean manualAcknowledgement = true;
    client.toAsync().publishes(MqttGlobalPublishFilter.ALL, message -> {
      System.out.println(new String(message.getPayloadAsBytes(), UTF_8));
      message.acknowledge();
    }, manualAcknowledgement);
    client.connectWith().cleanStart(false).sessionExpiryInterval(3600).keepAlive(30).send();
    // The library subscribes again if the session has expired.
    client.subscribeWith().topicFilter("devices/" + user + "/commands").qos(MqttQos.AT_LEAST_ONCE).send();

    for (var input = new Scanner(System.in, UTF_8); input.hasNextLine(); )
      publish(client, "devices/" + user + "/readings", input.nextLine());
    client.disconnect();
    System.exit(0);
  }

  /** The library resends an unacknowledged message after a reconnect, but not one that the broker has refused. */
  static void publish(Mqtt5BlockingClient client, String topic, String line) throws InterruptedException {
    while (true) {
      try {
        client.publishWith().topic(topic).qos(MqttQos.AT_LEAST_ONCE).payload(line.getBytes(UTF_8)).send();
        return;
      } catch (RuntimeException error) {
        System.err.println("publish failed: " + error.getMessage());
        Thread.sleep(1000);
      }
    }
  }
}
