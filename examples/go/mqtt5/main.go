// A device on paho.golang and MQTT 5. It publishes each line of its input, and prints the commands that it receives.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/eclipse/paho.golang/autopaho"
	"github.com/eclipse/paho.golang/paho"
)

func main() {
	user := os.Getenv("MQTT_USER")
	authorities := x509.NewCertPool()
	if pem, err := os.ReadFile(os.Getenv("MQTT_CA")); err != nil || !authorities.AppendCertsFromPEM(pem) {
		log.Fatal("MQTT_CA must name a PEM certificate")
	}

	ctx := context.Background()
	config := autopaho.ClientConfig{
		TlsCfg:                &tls.Config{RootCAs: authorities},
		ConnectUsername:       user,
		ConnectPassword:       []byte(os.Getenv("MQTT_PASSWORD")),
		KeepAlive:             30,
		SessionExpiryInterval: 3600,
		ReconnectBackoff:      autopaho.NewConstantBackoff(time.Second),
		OnConnectError:        func(err error) { log.Print("cannot connect: ", err) },
	}
	config.ClientID = user
	for _, host := range strings.Split(os.Getenv("MQTT_HOSTS"), ",") {
		config.ServerUrls = append(config.ServerUrls, &url.URL{Scheme: "tls", Host: host + ":8883"})
	}
	config.OnConnectionUp = func(client *autopaho.ConnectionManager, _ *paho.Connack) {
		commands := paho.SubscribeOptions{Topic: "devices/" + user + "/commands", QoS: 1}
		// This callback must not block.
		go client.Subscribe(ctx, &paho.Subscribe{Subscriptions: []paho.SubscribeOptions{commands}})
	}
	// Paho acknowledges the message when the handler returns.
	config.OnPublishReceived = append(config.OnPublishReceived, func(message paho.PublishReceived) (bool, error) {
		fmt.Println(string(message.Packet.Payload))
		return true, nil
	})

	client, err := autopaho.NewConnection(ctx, config)
	if err != nil {
		log.Fatal(err)
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		publish(ctx, client, "devices/"+user+"/readings", input.Text())
	}
	client.Disconnect(ctx)
}

// publish returns when the broker has accepted the message. Publish fails while the client is disconnected.
func publish(ctx context.Context, client *autopaho.ConnectionManager, topic, line string) {
	for {
		_, err := client.Publish(ctx, &paho.Publish{Topic: topic, QoS: 1, Payload: []byte(line)})
		if err == nil {
			return
		}
		log.Print("publish failed: ", err)
		time.Sleep(time.Second)
	}
}
