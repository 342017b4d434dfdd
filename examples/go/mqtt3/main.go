// A device on paho.mqtt.golang and MQTT 3.1.1. It publishes each line of its input, and prints the commands that it
// receives.
package main

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
)

func main() {
	user := os.Getenv("MQTT_USER")
	authorities := x509.NewCertPool()
	if pem, err := os.ReadFile(os.Getenv("MQTT_CA")); err != nil || !authorities.AppendCertsFromPEM(pem) {
		log.Fatal("MQTT_CA must name a PEM certificate")
	}

	options := mqtt.NewClientOptions().
		SetClientID(user).
		SetUsername(user).
		SetPassword(os.Getenv("MQTT_PASSWORD")).
		SetTLSConfig(&tls.Config{RootCAs: authorities}).
		SetProtocolVersion(4).
		SetCleanSession(false).
		SetConnectRetry(true).
		SetConnectRetryInterval(time.Second).
		SetMaxReconnectInterval(5 * time.Second)
	for _, host := range strings.Split(os.Getenv("MQTT_HOSTS"), ",") {
		options.AddBroker("ssl://" + host + ":8883")
	}
	// Queued messages arrive before Subscribe could set a handler. Paho acknowledges each when the handler returns.
	options.SetDefaultPublishHandler(func(_ mqtt.Client, message mqtt.Message) {
		fmt.Println(string(message.Payload()))
	})
	options.SetOnConnectHandler(func(client mqtt.Client) {
		client.Subscribe("devices/"+user+"/commands", 1, nil)
	})
	options.SetConnectionLostHandler(func(_ mqtt.Client, err error) { log.Print("disconnected: ", err) })

	client := mqtt.NewClient(options)
	client.Connect().Wait()
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		publish(client, "devices/"+user+"/readings", input.Text())
	}
	client.Disconnect(1000)
}

// publish returns when the broker has acknowledged the message.
func publish(client mqtt.Client, topic, line string) {
	for {
		token := client.Publish(topic, 1, false, line)
		if token.Wait(); token.Error() == nil {
			return
		}
		log.Print("publish failed: ", token.Error())
		time.Sleep(time.Second)
	}
}
