# Builds the lab and publishes it on GitHub Pages. The repository needs Settings → Pages → Source: GitHub Actions.
name: Publish the lab

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

# A deployment that has begun is finished, and only the newest waiting one follows.
concurrency:
  group: pages
  cancel-in-progress: false

jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: Write the site
        run: |
          mkdir site
          node scripts/raftkv.js lab --out site/lab.html
          echo '<!doctype html><html lang="en"><meta charset="utf-8"><title>Why each rule of Raft exists</title>
          <meta http-equiv="refresh" content="0; url=lab.html#essay"><a href="lab.html#essay">Why each rule of Raft exists</a>' > site/index.html
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site

  deploy:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
