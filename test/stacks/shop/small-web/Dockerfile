FROM swarmkit-test:latest
COPY index.html migrate.sh /www/
ENV PORT=8000
CMD ["web"]
