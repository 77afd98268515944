# The endpoint, the region and the credentials come from the environment.
terraform {
  required_providers {
    aws = {
      source = "registry.terraform.io/hashicorp/aws"
    }
  }
}

provider "aws" {
  skip_credentials_validation = true
  skip_requesting_account_id  = true
  skip_metadata_api_check     = true
}

variable "changed" {
  type    = bool
  default = false
}

# The test creates this queue, because the provider would wait for it before it begins with the next.
data "aws_sqs_queue" "failed" {
  name = "failed"
}

resource "aws_sqs_queue" "standard" {
  name                       = "${terraform.workspace}-standard"
  visibility_timeout_seconds = var.changed ? 90 : 60
  tags                       = var.changed ? { team = "billing" } : { team = "shop", stage = "test" }
  redrive_policy = jsonencode({
    deadLetterTargetArn = data.aws_sqs_queue.failed.arn
    maxReceiveCount     = var.changed ? 5 : 3
  })
}

resource "aws_sqs_queue" "fifo" {
  name                        = "${terraform.workspace}-ordered.fifo"
  fifo_queue                  = true
  content_based_deduplication = !var.changed
}
