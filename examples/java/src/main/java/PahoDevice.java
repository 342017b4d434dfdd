import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Scanner;
import javax.net.ssl.SSLContext;
import org.eclipse.paho.client.mqttv3.*;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** A device on Paho and MQTT 3.1.1. It publishes each line of its input, and prints the commands that it receives. */
public class PahoDevice implements MqttCallbackExtended {
  private final String user = System.getenv("MQTT_USER");
  private final String[] servers = Arrays.stream(System.getenv("MQTT_HOSTS").split(","))
      .map(host -> "ssl://" + host + ":8883")
      .toArray(String[]::new);
  private final MqttAsyncClient client;

  PahoDevice() throws MqttException {
    client = new MqttAsyncClient(servers[0], user, new MemoryPersistence());
    client.setCallback(this);
  }

  public static void main(String[] arguments) throws Exception {
    var device = new PahoDevice();
    var options = device.options();
    // Automatic reconnection begins only after the first connection has succeeded.
    retry(() -> device.client.connect(options));
    for (var input = new Scanner(System.in, UTF_8); input.hasNextLine(); ) {
      byte[] payload = input.nextLine().getBytes(UTF_8);
      retry(() -> device.client.publish("devices/" + device.user + "/readings", payload, 1, false));
    }
    device.client.disconnect().waitForCompletion();
    device.client.close();
  }

  MqttConnectOptions options() throws Exception {
    var tls = SSLContext.getInstance("TLS");
    tls.init(null, Trust.inAuthority(System.getenv("MQTT_CA")).getTrustManagers(), null);
    var options = new MqttConnectOptions();
    options.setServerURIs(servers);
    options.setSocketFactory(tls.getSocketFactory());
    options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
    options.setUserName(user);
    options.setPassword(System.getenv("MQTT_PASSWORD").toCharArray());
    options.setCleanSession(false);
    options.setKeepAliveInterval(30);
    options.setAutomaticReconnect(true);
    options.setMaxReconnectDelay(5000);
    return options;
  }

  interface Request {
    IMqttToken send() throws MqttException;
  }

  /** Paho refuses to publish while it is disconnected. */
  static void retry(Request request) throws InterruptedException {
    while (true) {
      try {
        request.send().waitForCompletion();
        return;
      } catch (MqttException error) {
        System.err.println("retrying: " + error);
        Thread.sleep(1000);
      }
    }
  }

  @Override
  public void connectComplete(boolean isReconnect, String server) {
    try {
      client.subscribe("devices/" + user + "/commands", 1);
    } catch (MqttException error) {
      System.err.println("cannot subscribe: " + error);
    }
  }

  /** Paho acknowledges the message when this method returns. */
  @Override
  public void messageArrived(String topic, MqttMessage message) {
    System.out.println(new String(message.getPayload(), UTF_8));
  }

  @Override
  public void connectionLost(Throwable cause) {
    System.err.println("disconnected: " + cause);
  }

  @Override
  public void deliveryComplete(IMqttDeliveryToken token) {}
}
