from celery import Celery

app = Celery("tasks", broker="sqs://")


@app.task
def greet(name: str) -> None:
    print(f"Received: Hello from {name}")


if __name__ == "__main__":
    greet.delay("Celery")
