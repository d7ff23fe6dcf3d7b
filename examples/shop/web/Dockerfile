FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends curl gunicorn python3-psycopg2 python3-redis \
 && rm -rf /var/lib/apt/lists/*
COPY *.py /app/
WORKDIR /app
USER nobody
# On SIGTERM, Gunicorn finishes the requests in progress before it exits.
CMD ["gunicorn", "--bind", ":8000", "--workers", "4", "app:application"]
