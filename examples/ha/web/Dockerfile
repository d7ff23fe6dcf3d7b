FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends curl gunicorn python3-psycopg2 \
 && rm -rf /var/lib/apt/lists/*
COPY . /app/
WORKDIR /app
USER nobody
# Without keep-alive, Gunicorn never closes a connection on which the gateway is about to send a request.
CMD ["gunicorn", "--bind", ":8000", "--threads", "32", "--keep-alive", "0", "app:application"]
