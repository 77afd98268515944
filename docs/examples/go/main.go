// Sends each line of the standard input to a queue, or prints the messages of a queue.
package main

import (
	"bufio"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
)

func main() {
	if len(os.Args) < 4 || (os.Args[1] != "send" && os.Args[1] != "receive") {
		log.Fatal("Usage: go run main.go send|receive QUEUE URL...")
	}
	q := &queue{name: os.Args[2], nodes: os.Args[3:]}
	if os.Args[1] == "send" {
		send(q)
	} else {
		receive(q)
	}
}

func send(q *queue) {
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		// Every attempt has the same id, so the broker stores the message only once.
		id := make([]byte, 16)
		_, err := rand.Read(id)
		check(err)
		q.call("POST", fmt.Sprintf("/messages?deduplicationId=%x", id), lines.Text(), http.StatusCreated)
		fmt.Println("Confirmed:", lines.Text())
	}
	check(lines.Err())
}

func receive(q *queue) {
	for {
		var result struct {
			Messages []struct{ Body, ReceiptHandle string }
		}
		check(json.Unmarshal(q.call("POST", "/receive?waitSeconds=20", "", http.StatusOK), &result))
		for _, message := range result.Messages {
			fmt.Println("Received:", message.Body)
			// Gone: an earlier attempt deleted the message, or its lease expired and it is redelivered.
			q.call("DELETE", "/leases/"+message.ReceiptHandle, "", http.StatusNoContent, http.StatusGone)
		}
	}
}

// The timeout must be longer than waitSeconds.
var client = http.Client{Timeout: 30 * time.Second}

type queue struct {
	name    string
	nodes   []string
	current int
}

// call returns the body of a response with an expected status. After a temporary failure, it tries the next node.
func (q *queue) call(method, path, body string, expected ...int) []byte {
	for {
		status, response, err := q.request(method, path, body)
		if err == nil {
			for _, wanted := range expected {
				if status == wanted {
					return response
				}
			}
			err = fmt.Errorf("status %d: %s", status, response)
			if status < 500 && status != http.StatusTooManyRequests {
				log.Fatal(err)
			}
		}
		log.Println("Retrying:", err)
		q.current = (q.current + 1) % len(q.nodes)
		time.Sleep(time.Second)
	}
}

func (q *queue) request(method, path, body string) (int, []byte, error) {
	target := q.nodes[q.current] + "/api/v1/queues/" + url.PathEscape(q.name) + path
	request, err := http.NewRequest(method, target, strings.NewReader(body))
	check(err)
	request.SetBasicAuth(os.Getenv("QUORUMMQ_SECRET_ID"), os.Getenv("QUORUMMQ_SECRET_KEY"))
	response, err := client.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	return response.StatusCode, content, err
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
